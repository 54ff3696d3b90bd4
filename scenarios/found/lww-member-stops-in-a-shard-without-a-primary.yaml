# The primary of an `lww` shard is forgotten, and the only member with all writes gets SIGTERM before the election. It
# did not wait for the member that lags.
#
# Source: a review of the code.
#
# Shows: a stopping member waits also while its shard has no primary.
#
# Must hold: no acknowledged write is lost.

scenario: lww member stops in a shard without a primary
version: 1
source: a review of the code
shows: a stopping member waits also while its shard has no primary
holds: no acknowledged write is lost
seed: 1
run: 14s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: lww}
workload:
  - log: clients 1 pinned to n1 rate 40/s keys unique only slots 0..99 mix set 1 value 20kB until 2s
timeline:
  - 0s: bandwidth n1 -> n5 3Mbit for 5s
  - 2s: forget n1 on n3
  - 3.5s: stop n2 gracefully
finally:
  - no acknowledged write is lost

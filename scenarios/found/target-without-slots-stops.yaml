# The primary of a new shard imports its first slot key by key, and gets SIGTERM while its replica lags. It neither
# handed over nor warned, because its shard owned no slot.
#
# Source: a review of the code.
#
# Shows: a primary with an open slot hands over.
#
# Must hold: no acknowledged write is lost.

scenario: target without slots stops
version: 1
source: a review of the code
shows: a primary with an open slot hands over
holds: no acknowledged write is lost
seed: 1
run: 8s
cluster:
  nodes: n1..n8
  shards: {a: n1 n4, b: n2 n5, c: n3 n6, d: n7 n8}
  slots: {a: 0..5000, b: 5001..10000, c: 10001..16383}
  settings: {node-timeout: 2s}
network:
  n7 <-> n8: latency 2ms bandwidth 10Mbit
workload:
  - log: clients 4 rate 2000/s keys unique only slots 0..0 mix set 1 value 1KiB from 1.8s until 2.1s
timeline:
  - 1s: admin n7 CLUSTER SETSLOT 0 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 0 MIGRATING n7
  - 2s: stop n7 gracefully restart after 2s
  - 5s: migrate slots 0..0 from n1 to n7
finally:
  - moves of slots are done
  - no acknowledged write is lost

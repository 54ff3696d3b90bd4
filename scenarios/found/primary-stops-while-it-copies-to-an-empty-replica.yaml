# A replica follows an empty shard, and is cut off while the first writes arrive. The primary gets SIGTERM during the
# full copy. That replica can be elected although it has no data.
#
# Source: a review of the code.
#
# Shows: a stopping primary waits for any replica that has followed it.
#
# Must hold: no acknowledged write is lost.

scenario: primary stops while it copies to an empty replica
version: 1
source: a review of the code
shows: a stopping primary waits for any replica that has followed it
holds: no acknowledged write is lost
seed: 1
run: 24s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 5s, backlog-size: 1MiB}
network:
  n1 <-> n4: latency 1ms bandwidth 100Mbit
workload:
  - log: clients 2 rate 300/s keys unique only slots 0..99 mix set 1 value 8KiB from 7s until 9s
timeline:
  - 1s: cut n1 <-> n4 for 8s
  - when full sync begins to n4 +10ms..100ms: stop n1 gracefully restart after 2s once
finally:
  - no acknowledged write is lost

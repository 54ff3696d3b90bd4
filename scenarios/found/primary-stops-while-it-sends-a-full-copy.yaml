# A primary gets SIGTERM while it sends a full copy to its only replica. It stopped at once, the replica took over
# with its old data, and hundreds of writes were lost.
#
# Source: a review of the code.
#
# Shows: a stopping primary finishes the copy and hands over.
#
# Must hold: no acknowledged write is lost.

scenario: primary stops while it sends a full copy
version: 1
source: a review of the code
shows: a stopping primary finishes the copy and hands over
holds: no acknowledged write is lost
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 5s, backlog-size: 1MiB}
network:
  n1 <-> n4: latency 1ms bandwidth 100Mbit
workload:
  - log: clients 2 rate 300/s keys unique only slots 0..99 mix set 1 value 8KiB from 1s until 4s
timeline:
  - 1s: pause n4 for 2.5s
  - when full sync begins to n4 +10ms..400ms: stop n1 gracefully restart after 2s once
finally:
  - no acknowledged write is lost

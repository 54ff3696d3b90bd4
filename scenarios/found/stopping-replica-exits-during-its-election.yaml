# The primary stalls, and a replica gets SIGTERM. It starts an election when the other replica returns, and exited
# before the result. The stopped node was elected, and nobody served the shard.
#
# Source: a review of the code.
#
# Shows: a stopping replica waits for the result of its election, and hands over.
#
# Must hold: the shard is served again.

scenario: stopping replica exits during its election
version: 1
source: a review of the code
shows: a stopping replica waits for the result of its election, and hands over
holds: the shard is served again
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 1s, coordination: raft}
network:
  default: latency 5ms
workload:
  - log: clients 2 keys unique only slots 0..99 mix set 1 rate 50/s until 4s
timeline:
  - 4500ms: kill n3 restart after 2s
  - 5s: pause n1 for 5s
  - 5500ms: stop n2 gracefully
finally:
  - slots of shard a served
  - no acknowledged write is lost

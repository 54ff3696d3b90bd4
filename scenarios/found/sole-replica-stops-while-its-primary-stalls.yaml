# A primary stalls, and its only replica gets SIGTERM. The replica won the election, had nobody to hand over to, and
# stopped. The former primary could not take over again, so the shard stayed unserved.
#
# Source: a review of the code.
#
# Shows: a stopping replica starts no election until a possible successor has answered.
#
# Must hold: the shard is served again.

scenario: sole replica stops while its primary stalls
version: 1
source: a review of the code
shows: a stopping replica starts no election until a possible successor has answered
holds: the shard is served again
seed: 5
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 2 rate 40/s keys unique only slots 0..99 mix set 1 until 3s
timeline:
  - 3s: pause n1 for 4s as stall
  - 3500ms: stop n2 gracefully
eventually:
  - within 20s of stall: slots of shard a served
finally:
  - slots of shard a served

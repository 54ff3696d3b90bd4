# A node with `voters: all` returns after its ban has ended, and still takes itself for forgotten. Each answer to a
# probe made it probe all voters again.
#
# Source: a review of the code.
#
# Shows: a forgotten node does not announce its vote.
#
# Must hold: the traffic stays low.

scenario: forgotten node outlasts its ban beside a dead member
version: 1
source: a review of the code
shows: a forgotten node does not announce its vote
holds: the traffic stays low
seed: 1
run: 20s
cluster:
  nodes: n1..n7
  shards: {a: n1 n2, b: n3 n4, c: n5 n6 n7}
  settings: {node-timeout: 1s, appendfsync: always, voters: all, forget: 8s}
network:
  default: latency 10ms
timeline:
  - 2s: forget n2 on n1 n3..n7
  - 4s: power off n2 restart after 10s
  - 12s: power off n7
always:
  - messages per second per node <= 500

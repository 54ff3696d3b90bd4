# Both primaries lose their disks, and their replicas take over. n1 returns at a new address, which no
# survivor knows. The only seed, n2, returns three seconds later. No link is cut.
#
# Source: a review of the wait for survivors.
#
# Shows: n1 has waited long enough, so it founds a second log as soon as the empty seed answers.
#
# Must hold: the wait for survivors begins when the seeds have answered.

scenario: empty seed returns after an empty node
version: 1
source: a review of the wait for survivors
shows: n1 has waited long enough, so it founds a second log as soon as the empty seed answers
holds: the wait for survivors begins when the seeds have answered
seed: 1
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1 n3 n5, b: n2 n4 n6}
  seeds: n2
  settings: {node-timeout: 1s, voters: all, coordination: raft}
workload:
  - old: clients 2 asks any member rate 30/s keys unique
timeline:
  - 1s: kill n1 n2 losing disk
  - 1100ms: move n1 to a new address
  - 1200ms: restart n1
  - 4s: restart n2
always:
  - at most one node serves writes of a slot

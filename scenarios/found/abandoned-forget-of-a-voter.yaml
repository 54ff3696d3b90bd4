# The FORGET of the sole voter is given up. A third node joins, and then one node fails.
#
# Source: a directed trial.
#
# Shows: the subject of the FORGET gets no vote again, so three nodes have one voter.
#
# Must hold: three nodes have three voters, and survive a failure.

scenario: abandoned forget of a voter
version: 1
source: a directed trial
shows: the subject of an abandoned FORGET gets no vote
holds: three nodes survive a failure
seed: 1..10
run: 10s
cluster:
  nodes: n1 n2
  spares: n3
  shards: {a: n1, b: n2}
  settings: {coordination: raft, node-timeout: 1s}
disk:
  default: sync 20ms
timeline:
  - 1s: forget n1 on n2
  - 1.05s: kill n2 restart after 100ms
  - 4s: join n3
  - 7s: power off n2
  - 9.5s: expect n1 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot

# A replica gets the FORGET of a voter just as its primary, the third voter, dies.
#
# Source: a directed trial.
#
# Shows: the leader holds the FORGET back, and the replica's bid waits behind it for a node timeout.
#
# Must hold: the replica takes over at once.

scenario: forget of a voter before a bid
version: 1
source: a directed trial
shows: the leader holds the FORGET back, and the replica's bid waits behind it for a node timeout
holds: the replica takes over at once
seed: 1..50
run: 4s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {coordination: raft, node-timeout: 5s, process-grace: 100ms}
timeline:
  - 1s: kill n1
  - 1s: forget n3 on n2
  - 3s: expect n2 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot

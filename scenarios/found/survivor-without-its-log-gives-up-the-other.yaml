# The only Raft voter has lost its log, and its replica is gone for good.
#
# Source: a directed search.
#
# Shows: FORGET is refused, because the replica might have the vote by now.
#
# Must hold: the survivor serves after FORGET-LOST.

scenario: survivor without its log gives up the other
version: 1
source: a directed search
shows: FORGET is refused, because the replica might have the vote by now
holds: the survivor serves after FORGET-LOST
seed: 1
run: 8s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, coordination: raft}
timeline:
  - 500ms: expect n1 answers SET b x -> OK
  - 1s: kill n2
  - 1s: kill n1 losing raft restart after 0s
  - 3s: forget n2 on n1
  - 3.9s: expect n1 answers GET b -> CLUSTERDOWN
  - 4s: admin n1 CLUSTER FORGET-LOST n2 ACCEPT-LOSS
  - 7s: expect n1 answers GET b -> x
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

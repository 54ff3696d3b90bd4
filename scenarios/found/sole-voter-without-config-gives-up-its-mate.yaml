# The only Raft voter of an lww pair has lost its list of members, and its mate is gone for good.
#
# Source: a trial on real nodes.
#
# Shows: FORGET does not know the mate, and FORGET-LOST is refused because the majority answers.
#
# Must hold: the survivor serves after FORGET-LOST, also after a restart.

scenario: sole voter without config gives up its mate
version: 1
source: a trial on real nodes
shows: FORGET does not know the mate, and FORGET-LOST is refused because the majority answers
holds: the survivor serves after FORGET-LOST, also after a restart
seed: 1
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, coordination: raft, replication: lww}
timeline:
  - 1s: kill n2
  - 1s: kill n1 losing config restart after 0s
  - 3s: admin n1 CLUSTER FORGET-LOST n2 ACCEPT-LOSS
  - 5s: expect n1 answers SET b x -> OK
  - 6s: restart n1
  - 9s: expect n1 answers GET b -> x
always:
  - at most one node serves writes of a slot

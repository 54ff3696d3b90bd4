# A node of a cache returns with a new id after the others have taken its slots. An operator forgets its
# old id.
#
# Source: a trial on real nodes.
#
# Shows: the new node stays a replica of its old id, because its shard has no slots.
#
# Must hold: the new node gets the slots of its file.

scenario: wiped cache returns under raft
version: 1
source: a trial on real nodes
shows: the new node stays a replica of its old id, because its shard has no slots
holds: the new node gets the slots of its file
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, coordination: raft, replication: cache, slow-return: 1s}
timeline:
  - 1s:  kill n2 losing id restart after 5s
  - 8s:  forget old ids on n1
  - 19s: expect n2 answers SET c x -> OK
always:
  - at most one node serves writes of a slot

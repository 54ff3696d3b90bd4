# The slots of a cut-off cache are shared out. It returns to a voter that has just lost its disk.
#
# Source: a directed search.
#
# Shows: the voter granted it a lease for its old slots while the new owner still had one.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped voter forgets a new owner
version: 1
source: a directed search
shows: the voter granted it a lease for its old slots while the new owner still had one
holds: at most one node serves writes of a slot
seed: 654
run: 7753ms
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: all, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 3000ms: isolate n1 for 1753ms
  - 4668ms: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 4672ms: cut n2 -> any for 291ms
  - 4778ms: kill n3 losing disk restart after 0s
always:
  - at most one node serves writes of a slot

# An operator forgets a voter while other commands keep the Raft log busy.
#
# Source: a directed trial.
#
# Shows: the leader waits for a moment without an unapplied entry, which never comes.
#
# Must hold: the voter is forgotten.

scenario: forget of a voter among entries
version: 1
source: a directed trial
shows: the leader waits for a moment without an unapplied entry, which never comes
holds: the voter is forgotten
seed: 1..50
run: 4s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3, d: n4 n5 n6}
  settings: {coordination: raft, node-timeout: 1s}
disk:
  default: sync 20ms
timeline:
  - 500ms..3500ms/13ms: admin n1 n2 n3 n4 CLUSTER BUMPEPOCH
  - 1s: forget n5 on n6
  - 3s: expect n5 answers CLUSTER FAILOVER -> ERR
always:
  - at most one node serves writes of a slot

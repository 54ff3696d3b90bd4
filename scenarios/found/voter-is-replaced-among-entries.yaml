# A voter dies while commands keep the Raft log busy. Later a second voter dies.
#
# Source: a directed trial.
#
# Shows: the leader replaces no voter while it has an unapplied entry.
#
# Must hold: the first voter is replaced, so the cluster survives the second failure.

scenario: voter is replaced among entries
version: 1
source: a directed trial
shows: the leader waits for a moment without an unapplied entry, which never comes
holds: the dead voter is replaced
seed: 1..3
run: 7s
cluster:
  nodes: n1..n7
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5, f: n6, g: n7}
  settings: {coordination: raft, node-timeout: 500ms, max-voters: 3}
disk:
  default: sync 20ms
timeline:
  - 1s: kill n3
  - 500ms..5.2s/13ms: admin n1 n4..n7 CLUSTER BUMPEPOCH
  - 5s: kill n2
  - 6.5s: expect n1 answers SET k2 1 -> OK
always:
  - at most one node serves writes of a slot

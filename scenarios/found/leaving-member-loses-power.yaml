# An lww member gets CLUSTER REPLICATE, and loses power before its slow disk has the new shard.
#
# Source: a directed trial.
#
# Shows: a move does not wait for it, and it serves its old slots behind a cut.
#
# Must hold: a slot has one owner.

scenario: leaving member loses power
version: 1
source: a directed trial
shows: a move does not wait for it, and it serves its old slots behind a cut
holds: a slot has one owner
seed: 1
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {replication: lww, coordination: raft, node-timeout: 5s, appendfsync: always}
timeline:
  - 3s: expect n1 answers SET b old
  - 9s: disk slow n4 sync 300ms for 3s
  - 10s: admin n4 CLUSTER REPLICATE n2
  - when n4 traces admin +80ms: isolate n4 for 6s once
  - when n4 traces admin +80ms: power off n4 restart after 100ms once
  - 12s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n3
  - 24s: expect n4 answers SET f new -> OK  # The slot of f has stayed in shard a.
always:
  - at most one node serves writes of a slot

# A shard loses its only copy twice. In between it takes writes, and a forgotten replica returns with the first data.
#
# Source: a trial on real nodes.
#
# Shows: that replica takes over. It has the greater offset, but none of the writes since the first loss.
#
# Must hold: the old primary says that its ledger cannot name all lost writes.

scenario: forgotten replica replaces a wiped primary
version: 1
source: a trial on real nodes
shows: the successor has the greater offset, but lacks the last writes
holds: the old primary calls its ledger incomplete
seed: 1..3
run: 18s
cluster:
  nodes: n1..n4
  shards: {b: n1, c: n2, a: n3 n4}
  slots: {b: 0..3299, a: 3300, c: 3301..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 500ms, replica-validity: 1s}
timeline:
  - 0.5s: expect n3 answers MSET {b}old 1 {b}older 2 {b}oldest 3, WAIT 1 200 -> 1
  - 1s: forget n4 on n3
  - 5s: kill n3 losing disk restart after 300ms
  - 8s: expect n3 answers SET {b}new 1
  - 9s: meet n4 via n3
  - 13s: kill n3 losing disk restart after 300ms
  - 17s: expect n4 answers GET {b}old -> 1
  - 17s: expect n3 answers INFO -> *orrery_ledger_incomplete_from:1*
always:
  - the data model explains every answer and the final data

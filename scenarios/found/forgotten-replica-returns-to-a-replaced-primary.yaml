# A node with a new id replaces the only copy of a shard. A forgotten replica has the old data, and is met again.
#
# Source: a trial on real nodes.
#
# Shows: the old data survive the meeting, although the shard has had a failover since the loss.
#
# Must hold: the replica keeps its keys before and after new writes, and FORCE brings them back.

scenario: forgotten replica returns to a replaced primary
version: 1
source: a trial on real nodes
shows: the old data survive the meeting
holds: the replica keeps its keys, and FORCE brings them back
seed: 1..3
run: 24s
cluster:
  nodes: n1..n4
  shards: {b: n1, c: n2, a: n3 n4}
  slots: {b: 0..3299, a: 3300, c: 3301..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 500ms, replica-validity: 1s}
timeline:
  - 0.5s: expect n3 answers MSET {b}old 1 {b}older 2 {b}oldest 3, WAIT 1 200 -> 1
  - 1s: forget n4 on n3
  - 4s: kill n3 losing id restart after 300ms
  - 6s: forget old ids on n1
  - 8s: expect n3 answers GET {b}old -> nil
  - 9s: meet n4 via n3
  - 12s: expect diverged replicas answers DBSIZE -> 3
  - 12.5s: expect n3 answers MSET {b}new 1 {b}1 1 {b}2 2 {b}3 3 {b}4 4  # The new history is now the longer one.
  - 13s: admin n3 CLUSTER LEDGER ACKNOWLEDGE
  - 14s: restart n3
  - 18s: expect owner of slot 3300 answers GET {b}new -> 1
  - 19s: failover n4 force
  - 23s: expect owner of slot 3300 answers GET {b}old -> 1
  - 23s: expect n3 answers CLUSTER LEDGER -> *{b}new*, DBSIZE -> 3
always:
  - the data model explains every answer and the final data

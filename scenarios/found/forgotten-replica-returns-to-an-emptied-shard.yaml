# A shard loses its only copy and takes new writes. A forgotten replica has more of the old data, and is met again.
#
# Source: the hunt.
#
# Shows: the primary keeps its shard, also over a restart, until an operator decides.
#
# Must hold: both nodes keep their keys, and FORCE brings the old ones back.

scenario: forgotten replica returns to an emptied shard
version: 1
source: the hunt
shows: the primary keeps its shard until an operator decides
holds: both nodes keep their keys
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
  - 5s: kill n3 losing disk restart after 300ms
  - 8s: expect n3 answers SET {b}new 1
  - 9s: meet n4 via n3
  - 12s: expect owner of slot 3300 answers GET {b}new -> 1
  - 12s: expect diverged replicas answers DBSIZE -> 3
  - 12s: expect n3 answers INFO replication -> *diverged_replica0:00000004*
  - 12.5s: expect n3 answers MSET {b}1 1 {b}2 2 {b}3 3  # The new history is now the longer one.
  - 13s: admin n3 CLUSTER LEDGER ACKNOWLEDGE
  - 14s: restart n3
  - 18s: expect owner of slot 3300 answers GET {b}new -> 1
  - 19s: failover n4 force
  - 23s: expect owner of slot 3300 answers GET {b}old -> 1
  - 23s: expect n3 answers CLUSTER LEDGER -> *{b}new*, DBSIZE -> 3
always:
  - the data model explains every answer and the final data

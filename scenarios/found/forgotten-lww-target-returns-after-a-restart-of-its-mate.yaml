# An lww member has the only copy of a key from a failed import, and is forgotten. Its mate restarts, gets the slot,
# and admits the member again. The deleted key came back unlisted.
#
# Source: a review of the code.
#
# Shows: a member lists writes from before it cleared a slot, whatever it knows of removed mates.
#
# Must hold: the key is listed as a conflict.

scenario: forgotten lww target returns after a restart of its mate
version: 1
source: a review of the code
shows: a member lists writes from before it cleared a slot, whatever it knows of removed mates
holds: the key is listed as a conflict
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  settings: {node-timeout: 1s, replication: lww, coordination: raft, appendfsync: always}
timeline:
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - when move reaches copying from n1: drop n2 -> n3 100% for 1s once
  - 3.1s: expect n1 answers SET b old
  - 3.2s: kill n2
  - 9s: expect n1 answers DEL b -> 1
  - 10s: forget n2 on n1
  - 11s: kill n3 restart after 0.2s
  - 15s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n3
  - 17s: start n2
  - 18s: meet n2 via n1
  - 29s: expect n3 answers LWW CONFLICTS -> *b*old*

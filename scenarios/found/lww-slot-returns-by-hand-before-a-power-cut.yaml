# A slot leaves an lww shard and returns by DELSLOTS and ADDSLOTS. The second member had not synced the deletes of the
# old keys, and served one after a power cut.
#
# Source: a review of the code.
#
# Shows: a member syncs the deletes of a slot that has left.
#
# Must hold: the key stays deleted.

scenario: lww slot returns by hand before a power cut
version: 1
source: a review of the code
shows: a member syncs the deletes of a slot that has left
holds: the key stays deleted
seed: 1
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: lww, coordination: epoch-vote, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n1 n4 SAVE
  - 3.1s: admin n1 CLUSTER DELSLOTS 3300
  - 3.15s: admin n2 CLUSTER ADDSLOTS 3300
  - 3.4s: expect n2 answers SET b new, DEL b -> 1
  - 3.45s: admin n2 CLUSTER DELSLOTS 3300
  - 3.5s: admin n1 CLUSTER ADDSLOTS 3300
  - 3.8s: power off n1
  - 3.8s: power off n4 restart after 1s
  - 14s: expect n4 answers GET b -> nil

# A slot leaves an lww shard and comes back at once. The deletes of its old keys were not synced, so a power cut
# brought back a key that the other shard had deleted.
#
# Source: a review of the code.
#
# Shows: the source of a move syncs its deletes.
#
# Must hold: the key stays deleted.

scenario: lww slot returns before a power cut
version: 1
source: a review of the code
shows: the source of a move syncs its deletes
holds: the key stays deleted
seed: 1
run: 15s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: lww, coordination: raft, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n1 SAVE
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 3.1s: expect n2 answers DEL b -> 1
  - 3.15s: admin n2 CLUSTER DELSLOTS 3300
  - 3.2s: admin n1 CLUSTER ADDSLOTS 3300
  - 3.7s: power off n1 restart after 1s
  - 14s: expect n1 answers GET b -> nil

# A slot leaves an lww shard of two members and comes back at once. Both lose power, and the second one served an old
# key.
#
# Source: a review of the code.
#
# Shows: every member of the source syncs its deletes.
#
# Must hold: the key stays deleted.

scenario: lww slot returns before both members lose power
version: 1
source: a review of the code
shows: every member of the source syncs its deletes
holds: the key stays deleted
seed: 1
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: lww, coordination: raft, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n1 n4 SAVE
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 3.1s: expect n2 answers DEL b -> 1
  - 3.15s: admin n2 CLUSTER DELSLOTS 3300
  - 3.2s: admin n1 CLUSTER ADDSLOTS 3300
  - 3.7s: power off n1 n4 restart after 1s
  - 3.6s: cut n1 <-> n4 for 6s
  - 8s: expect n1 answers GET b -> nil
  - 8.1s: expect n4 answers GET b -> nil
  - 14s: expect n1 n4 answer GET b -> nil

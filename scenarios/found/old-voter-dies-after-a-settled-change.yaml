# A third shard gets slots while one of the two voters cannot reach the other. That other voter
# confirms the change to the new voter, and dies.
#
# Source: the hunt, with --unattended.
#
# Shows: the remaining old voter waits for the dead one, although the new voter knows that the
# change is settled.
#
# Must hold: two of three voters serve their shards.

scenario: old voter dies after a settled change
version: 1
source: the hunt
shows: an old voter waits for a dead one although the change is settled
holds: two of three voters serve their shards
seed: 1..10
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  slots: {a: 0..5460, c: 5461..16383}
  settings: {node-timeout: 500ms, appendfsync: everysec}
timeline:
  - 1.3s: cut n1 -> n4
  - 1.4s: admin n4 CLUSTER MIGRATESLOTS SLOTSRANGE 10923 10926 NODE n3
  - 2s: kill n4
  - 4s: expect n1 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot

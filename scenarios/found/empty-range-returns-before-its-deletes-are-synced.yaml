# A delete that is not synced empties a slot, so the export of that slot writes nothing. The slot came back, and a
# power cut brought the key back although the other shard had deleted it, too.
#
# Source: a review of the code.
#
# Shows: an export syncs the earlier deletes of its slots.
#
# Must hold: the key stays deleted.

scenario: empty range returns before its deletes are synced
version: 1
source: a review of the code
shows: an export syncs the earlier deletes of its slots
holds: the key stays deleted
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: no}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.2s: admin n1 SAVE
  - 4.5s: expect n1 answers DEL b -> 1
  - 5s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 6s: expect n2 answers SET b new -> OK, DEL b -> 1
  - 6.5s: admin n2 SAVE
  - 7s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 8s: power off n1 restart after 3s
  - 15s: expect n1 answers GET b -> nil

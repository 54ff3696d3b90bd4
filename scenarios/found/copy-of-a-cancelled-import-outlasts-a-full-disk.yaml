# The disk of a target is full when it deletes the copy of a cancelled import. It was then given the slot, and a
# restart brought a deleted key back.
#
# Source: a review of the code.
#
# Shows: a slot is not given to a disk with an old copy of it.
#
# Must hold: the key stays deleted.

scenario: copy of a cancelled import outlasts a full disk
version: 1
source: a review of the code
shows: a slot is not given to a disk with an old copy of it
holds: the key stays deleted
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - when move reaches paused from n1: admin n1 CLUSTER CANCELSLOTMIGRATIONS once
  - when move reaches paused from n1: disk full n2 for 6s once
  - 4s: expect n1 answers DEL b -> 1
  - 5s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 6s: kill n2 restart after 3s
  - 12s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 15s: expect n2 answers GET b -> nil

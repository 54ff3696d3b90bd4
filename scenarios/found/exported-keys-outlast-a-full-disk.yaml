# The disk of a source without replicas is full when it deletes exported keys. The slot came back at once, and a
# restart brought a deleted key back.
#
# Source: a review of the code.
#
# Shows: a slot does not return while the disk has its old keys.
#
# Must hold: the key stays deleted.

scenario: exported keys outlast a full disk
version: 1
source: a review of the code
shows: a slot does not return while the disk has its old keys
holds: the key stays deleted
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - when move reaches cleaning from n1: disk full n1 for 6s once
  - 4s: expect n2 answers DEL b -> 1
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 6s: kill n1 restart after 3s
  - 12s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 15s: expect n1 answers GET b -> nil

# A source closes a slot whose target is dead, and a client deletes a moved key. The slot then went to a third shard,
# which did not know of the delete, and fetched the key when the target returned.
#
# Source: a review of the code.
#
# Shows: a slot stays until the target of its abandoned move is back or forgotten.
#
# Must hold: the deleted key stays deleted, and the slot moves later.

scenario: abandoned slot moves on
version: 1
source: a review of the code
shows: a slot stays until the target of its abandoned move is back or forgotten
holds: the deleted key stays deleted, and the slot moves later
seed: 1
run: 22s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 1s}
timeline:
  - 0s: join n4
  - 1s: expect n1 answers SET b old
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 2.2s: expect n1 answers MIGRATE 10.0.0.4 7000 b 0 5000 -> OK
  - 3s: kill n4
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 6s: expect n1 answers SET b new -> OK, DEL b -> 1
  - 7s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 11s: kill n1 restart after 3s
  - 12s: start n4
  - 18s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 21s: expect n2 answers GET b -> nil

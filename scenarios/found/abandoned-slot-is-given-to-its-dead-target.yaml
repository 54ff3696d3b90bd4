# A source closes a slot whose target is dead, and a client deletes a moved key. SETSLOT NODE then gave the slot to
# that target, which served its old copy.
#
# Source: a review of the code.
#
# Shows: the consent of a target ends when the source lists keys against it.
#
# Must hold: the deleted key stays deleted.

scenario: abandoned slot is given to its dead target
version: 1
source: a review of the code
shows: the consent of a target ends when the source lists keys against it
holds: the deleted key stays deleted
seed: 1
run: 24s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 1s}
timeline:
  - 0s: join n4
  - 1s: expect n1 answers SET b old, SET {b}2 keep
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 2.2s: expect n1 answers MIGRATE 10.0.0.4 7000 b 0 5000 -> OK, MIGRATE 10.0.0.4 7000 {b}2 0 5000 -> OK
  - 3s: kill n4
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 6s: expect n1 answers SET b new -> OK, DEL b -> 1
  - 7s: admin n1 CLUSTER SETSLOT 3300 NODE n4
  - 10s: kill n1 restart after 7s
  - 12s: start n4
  - 23s: expect owner of slot 3300 answers GET b -> nil, GET {b}2 -> keep

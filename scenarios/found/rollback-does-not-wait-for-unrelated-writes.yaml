# The target of a move restarts, and its replica then loses power. The rollback needs no later write of another slot
# to reach that replica.
#
# Source: a review of the code.
#
# Shows: a rollback waits only for deletes in its slot.
#
# Must hold: the slot closes.

scenario: rollback does not wait for unrelated writes
version: 1
source: a review of the code
shows: a rollback waits only for deletes in its slot
holds: the slot closes
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1.7s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.5s: kill n2 restart after 50ms
  - 3.5s: power off n5
  - 5s: admin n2 PING
  - 5.5s: admin n2 SET c 1
  - 5.6s: admin n2 SET c 2
  - 6s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 19s: expect n1 answers GET b -> old, GET {b}x -> nil
finally:
  - no command is refused

# A source gives a slot away, but its answer is held up. Its replica is forced to take over, and
# begins a new move.
#
# Source: a sweep of migration/moves-called-off.
#
# Shows: the target hears of the old gift, and the successor then keeps the slot. The target dropped
# the moved keys, as if it had lost a slot of its own.
#
# Must hold: the keys stay at the target, where ASK finds them.

scenario: late gift of a replaced primary
version: 1
source: a sweep of migration/moves-called-off
shows: a gift arrives after the giver was replaced
holds: the moved keys stay
seed: 1
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s}

timeline:
  - 100ms: migrate slots 1..1 from n1 to n3
  - 300ms: kill n2 restart after 1.2s
  - 1s:    hold n1 -> n3 for 3.5s
  - 1s:    cut n1 -> n2 n4 n5 n6 for 5s
  - 1.1s:  admin n3 CLUSTER SETSLOT 0 NODE n3
  - 1.3s:  admin n3 CLUSTER SETSLOT 0 STABLE
  - 2.2s:  failover n2 force
  - 3s:    expect n2 answers SET k596 moves, SET {k596}b stays
  - 3.2s:  admin n3 CLUSTER SETSLOT 0 IMPORTING n2
  - 3.4s:  admin n2 CLUSTER SETSLOT 0 MIGRATING n3
  - 3.6s:  expect n2 answers MIGRATE 10.0.0.3 7000 k596 0 1000 -> OK
  - 7s:    expect n3 answers ASKING, GET k596 -> moves

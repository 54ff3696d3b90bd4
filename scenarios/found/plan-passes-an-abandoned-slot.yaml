# A plan includes a slot whose move was abandoned, and whose target is still dead.
#
# Source: a review of the code.
#
# Shows: a plan moves the other slots meanwhile.
#
# Must hold: all other slots move before the target is forgotten.

scenario: plan passes an abandoned slot
version: 1
source: a review of the code
shows: a plan moves the other slots meanwhile
holds: all other slots move before the target is forgotten
seed: 1
run: 26s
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
  - 7s: rebalance slots 3200..3500 to n2 strategy immediate
  - 14s: expect n2 answers GET k34 -> nil
  - 15s: forget n4 on n1 n2 n3
finally:
  - rebalance is done

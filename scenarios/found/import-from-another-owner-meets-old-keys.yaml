# A forgotten target returns with its import open, after the source has given the slot away and left. An import from
# the new owner then took over the old keys, even deleted ones.
#
# Source: a review of the code.
#
# Shows: a node imports no slot of which it has keys from an earlier owner.
#
# Must hold: the import is refused.

scenario: import from another owner meets old keys
version: 1
source: a review of the code
shows: a node imports no slot of which it has keys from an earlier owner
holds: the import is refused
seed: 1
run: 34s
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
  - 7s: forget n4 on n1..n3
  - 9s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 5460 NODE n2
  - 14s: admin n1 CLUSTER REPLICATE n2
  - 16s: start n4
  - 17s: meet n4 via n2
  - 22s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n2
  - 23s: admin n2 CLUSTER SETSLOT 3300 NODE n4
  - 30s: expect n2 answers GET b -> nil

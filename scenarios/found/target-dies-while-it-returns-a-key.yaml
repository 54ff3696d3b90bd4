# The target of a move dies for good while it returns a key in a rollback.
#
# Must hold: the source closes the slot, and accepts writes to that key.
scenario: target dies while it returns a key
version: 1
source: a sweep with a node that stays dead
shows: the key stays locked
holds: the source serves it
seed: 1..3
run: 9s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}
timeline:
  - 0s: admin n2 SET {k3192}a v
  - 1s: migrate slots 6559 from n2 to n1 for 8ms
  - 2s: admin n2 CLUSTER SETSLOT 6559 STABLE
  - 2004ms: kill n1
  - 8s: expect n2 answers SET {k3192}a w -> OK

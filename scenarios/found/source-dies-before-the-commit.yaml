# The source of a move dies for good when the target has stored a key. An operator gives the slot to
# the target.
#
# Must hold: the target serves the key, although no commit comes.
scenario: source dies before the commit
version: 1
source: a sweep with a node that stays dead
shows: the key stays locked
holds: the new owner serves it
seed: 1..3
run: 9s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: async}
timeline:
  - 0s: admin n2 SET {k3192}a v
  - 1s: migrate slots 6559 from n2 to n1 for 500ms
  - when move reaches stored: power off n2 once
  - 5s: admin n1 CLUSTER SETSLOT 6559 NODE n1
  - 8s: expect n1 answers GET {k3192}a -> v, SET {k3192}a w -> OK

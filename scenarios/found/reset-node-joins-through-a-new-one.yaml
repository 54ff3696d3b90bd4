# A reset node meets a new one, which has the name of its former cluster, and gets slots by hand.
#
# Source: a directed trial.
#
# Shows: its claim has the epoch from before the reset, and wins. The owner drops its keys.
#
# Must hold: the owner keeps the slot of which it has keys.

scenario: reset node joins through a new one
version: 1
source: a directed trial
shows: a node without keys wins a slot, and the owner drops its keys
holds: the owner keeps the slot
seed: 1..3
run: 11s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3}
  spares: n4
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n2 CLUSTER MIGRATION IMPORT 0 5460
  - 4s: forget n1 on n2
  - 5s: partition n1 n4 | n2 n3 for 2s
  - 5s: expect n1 answers CLUSTER RESET SOFT
  - 5.1s: join n4 as primary
  - 5.2s: meet n4 via n1
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 7.1s: meet n1 via n2
  - 10s: expect n2 answers GET b -> old

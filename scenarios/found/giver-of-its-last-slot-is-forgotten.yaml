# A primary is forgotten just after it has given away its last slot.
#
# Source: a directed trial.
#
# Shows: the target waits for an answer from a shard that elects no primary.
#
# Must hold: the target serves the slot.

scenario: giver of its last slot is forgotten
version: 1
source: a directed trial
shows: the target waits for an answer from a shard that elects no primary
holds: the target serves the slot
seed: 1
run: 9s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  slots: {a: 3300, b: 0..3299, c: 3301..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.4s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 3s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 3.02s: admin n2 CLUSTER FORGET n1
  - 6s: expect n2 answers GET {b}x
  - 8s: admin n2 CLUSTER SETSLOT 3300 STABLE
finally:
  - all slots served

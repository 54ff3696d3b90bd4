# A new node gets ADDSLOTS after a seed has answered, but before it knows all owners.
#
# Source: a directed trial.
#
# Shows: the command waits for the slot map.
#
# Must hold: the owner keeps its slot and key.

scenario: addslots while the map arrives
version: 1
source: a directed trial
shows: the command waits for the slot map
holds: the owner keeps its slot and key
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  spares: n6
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: join n6
  - 3.04s: expect n6 answers CLUSTER ADDSLOTS 3300 -> ERR
  - 20s: expect n4 answers GET b -> 1
always:
  - at most one node serves writes of a slot

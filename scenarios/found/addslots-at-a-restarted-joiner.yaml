# A new node restarts before it has reached a seed, and then gets ADDSLOTS.
#
# Source: a directed trial.
#
# Shows: the restart does not end the wait for the seeds.
#
# Must hold: the owner keeps its slot and key.

scenario: addslots at a restarted joiner
version: 1
source: a directed trial
shows: the restart does not end the wait for the seeds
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
  - 3s: isolate n6 for 5s
  - 3s: join n6
  - 4s: restart n6
  - 5s: admin n6 CLUSTER ADDSLOTSRANGE 0 16383
  - 20s: expect n4 answers GET b -> 1
always:
  - at most one node serves writes of a slot

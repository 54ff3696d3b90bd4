# The tool moves slots key by key to a node that has joined during the run.
#
# Source: a directed trial.
#
# Shows: the simulator skipped that move.
#
# Must hold: the new node serves the slots.

scenario: slots migrate to a joined node
version: 1
source: a directed trial
shows: the simulator skipped that move
holds: the new node serves the slots
seed: 1
run: 12s
cluster:
  nodes: n1..n3
  spares: n4
  shards: {a: n1, b: n2, c: n3}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 0s: join n4
  - 3s: migrate slots 3300..3301 from n1 to n4
  - 6s: expect n4 answers SET {b}x 1 -> OK
finally:
  - moves of slots are done
  - all slots served

# A node returns with a disk from the time when it was alone. Slots have moved to a new node since.
#
# Source: a review of the code.
#
# Shows: it takes back the slots of which it has old keys.
#
# Must hold: the new owner keeps its slots and the newer values.
#
# With `coordination: raft` the result differs: the only voter has lost its log.

scenario: restored node has keys of moved slots
version: 1
source: a review of the code
shows: it takes back the slots of which it has old keys
holds: the new owner keeps its slots and the newer values
seed: 1..3
run: 12s
cluster:
  nodes: n1..n2
  shards: {a: n1}
  spares: n2
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: fsync lies n1
  - 2s: join n2 as primary
  - 4s: admin n2 CLUSTER MIGRATION IMPORT 0 5460
  - 6s: expect n2 answers SET b new
  - 7s: power off n1 restart after 3s
  - 11.5s: expect n2 answers GET b -> new

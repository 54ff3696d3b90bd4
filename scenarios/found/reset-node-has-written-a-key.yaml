# A reset node gets a slot by hand and a key in it, and then meets the cluster of the slot's owner.
#
# Source: a review of the code.
#
# Shows: each defends the slot once, and the owner drops its keys.
#
# Must hold: the node with far more keys keeps the slot.
#
# With `coordination: raft` the result differs: the reset node has no log, and takes no writes.

scenario: reset node has written a key
version: 1
source: a review of the code
shows: each defends the slot once, and the owner drops its keys
holds: the node with far more keys keeps the slot
seed: 1..3
run: 11s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3}
  spares: n4
  settings: {node-timeout: 1s, appendfsync: always, require-full-coverage: no}
workload:
  - w: clients 1 rate 200/s keys unique mix set 1 until 500ms
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n2 CLUSTER MIGRATION IMPORT 0 5460
  - 4s: forget n1 on n2
  - 5s: partition n1 n4 | n2 n3 for 3s
  - 5s: expect n1 answers CLUSTER RESET SOFT
  - 5.1s: join n4 as primary
  - 5.2s: meet n4 via n1
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 7.5s: expect n1 answers SET {b}x new
  - 8.1s: meet n1 via n2
  - 10s: expect n2 answers GET b -> old

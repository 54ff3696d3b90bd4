# The empty target of a move is told to become a replica. A key is sent before the log has decided.
#
# Source: a directed trial.
#
# Shows: the target takes the key, and drops it with its shard.
#
# Must hold: a primary that is about to leave takes no keys.

scenario: keys arrive while replicate is undecided
version: 1
source: a directed trial
shows: the target takes the key, and drops it with its shard
holds: a primary that is about to leave takes no keys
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
  - 1.5s: expect n1 answers SET {b}old 1
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.4s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 3s: admin n4 CLUSTER REPLICATE n2
  - 3.001s: admin n1 MIGRATE 10.0.0.4 7000 {b}old 0 1000
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 9s: expect n1 answers GET {b}old -> 1
finally:
  - all slots served

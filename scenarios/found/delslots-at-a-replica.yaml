# An operator sends DELSLOTS to a replica. As in Redis, that does not concern its primary.
#
# Source: a directed trial.
#
# Shows: only a primary gives up a slot.
#
# Must hold: the key stays served.

scenario: delslots at a replica
version: 1
source: a directed trial
shows: only a primary gives up a slot
holds: the key stays served
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # key f is in shard b, key b in shard a
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: admin n5 CLUSTER DELSLOTS 3300
  - 15s: expect n4 answers GET b -> 1

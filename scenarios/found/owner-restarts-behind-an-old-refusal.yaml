# An operator adds a slot of a dead primary to another. The old owner restarts where the new one
# cannot hear it.
#
# Source: a directed search.
#
# Shows: the new owner trusted a refused connection from before the restart.
#
# Must hold: at most one node serves writes of a slot.

scenario: owner restarts behind an old refusal
version: 1
source: a directed search
shows: the new owner trusted a refused connection from before the restart
holds: at most one node serves writes of a slot
seed: 1102
run: 9923ms
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1000ms, coordination: epoch-vote, replication: async}
network:
  default: latency exp 10ms
timeline:
  - 1000ms: kill shard a restart after 2923ms
  - 3767ms: cut n2 -> any for 549ms
  - 3895ms: admin n2 CLUSTER DELSLOTS 3000
  - 3895ms: admin n2 CLUSTER ADDSLOTS 3000
  - 3917ms: cut shard a <-> n2 for 8s
  - 4048ms: isolate n1 for 2000ms
  - 4326ms: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot

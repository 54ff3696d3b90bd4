# An operator forgets a cut-off primary, and takes one of its slots at once.
#
# Source: a directed search.
#
# Shows: the new owner served before the lease of the forgotten one had ended.
#
# Must hold: at most one node serves writes of a slot.

scenario: slot of a forgotten primary is taken
version: 1
source: a directed search
shows: the new owner served before the lease of the forgotten one had ended
holds: at most one node serves writes of a slot
seed: 629
run: 5439ms
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: async, voters: primaries, node-timeout: 500ms}
network:
  default: latency exp 1ms
timeline:
  - 2500ms: cut n1 <-> n2 n4 for 1939ms
  - 2500ms: cut n3 <-> n2 n4 for 378ms
  - 2500ms: kill n3 losing disk restart after 0s
  - 2588ms: failover n4 force
  - 2791ms: forget n4 on n1
  - 2878ms: cut n3 <-> n1 for 139ms
  - 2961ms: kill n1 restart after 0s
  - 2995ms: forget n2 on n1
  - 3017ms: cut n3 <-> n2 n4 for 906ms
  - 3083ms: admin n1 CLUSTER SETSLOT 6000 NODE n1
  - 3857ms: failover n4 force
always:
  - at most one node serves writes of a slot

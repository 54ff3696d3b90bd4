# A cache gets slots of a node to which it has just granted a lease, and restarts.
#
# Source: a directed search.
#
# Shows: the new process served these slots without waiting for that lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: cache heir restarts before the accord
version: 1
source: a directed search
shows: the new process served these slots without waiting for that lease
holds: at most one node serves writes of a slot
seed: 6307
run: 5105ms
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: primaries, node-timeout: 500ms}
network:
  default: latency normal 5ms 1ms
timeline:
  - 3000ms: kill n1 restart after 605ms
  - 3490ms: cut any -> n2 for 47ms
  - 3604ms: cut n1 <-> n2 for 3s
  - 3641ms: cut inbound of n1 for 2s
  - 3670ms: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 3675ms: power off n3 restart after 0s
always:
  - at most one node serves writes of a slot

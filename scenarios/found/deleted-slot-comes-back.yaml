# An owner gives a slot up, another shard adds it, and the old owner and a voter lose their power.
#
# Source: a variant of source-forgets-a-given-slot.yaml.
#
# Shows: the old owner took the slot back, because the voter remembered its old claim. Both shards
# served it.
#
# Must hold: a node stores who has the slots that its shard has lost.

scenario: deleted slot comes back
version: 1
source: a variant of a run of the hunt
shows: an old claim brings a lost slot back
holds: one node serves it
seed: 1..20
run: 15s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always, coordination: epoch-vote, voters: all}

network:
  default: latency normal 1ms 300us

workload:
  - kv: clients 2 rate 20/s keys uniform 10 only slots 2..5 mix set 1 get 1 del 1 timeout 300ms

timeline:
  - 4000.000ms: admin n1 CLUSTER DELSLOTS 100
  - 4007.937ms: admin n2 CLUSTER ADDSLOTS 100
  - 4490.501ms: cut shard b <-> any for 300ms
  - 4490.501ms: power off any except n2 restart after 0s
  - 4750.501ms: cut shard a <-> shard b for 3s

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

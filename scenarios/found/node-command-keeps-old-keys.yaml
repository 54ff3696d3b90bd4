# A primary that does not serve loses a slot, and gets SETSLOT NODE for it before it has deleted the
# keys.
#
# Source: random faults around DELSLOTS.
#
# Shows: the open slot kept the old keys, and they returned with a later move.
#
# Must hold: the command is refused until the node has deleted them.

scenario: node command keeps old keys
version: 1
source: random faults around DELSLOTS
shows: SETSLOT NODE does not adopt old keys
holds: no deleted key is back
seed: 214191
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: no, rank-delay: 0ms}

workload:
  - kv: clients 2 rate 20/s keys uniform 10 only slots 0..0 mix strings 1 renames 1 transactions 1 timeout 200ms

timeline:
  - 0s:   partition n1 | n2 for 2s
  - 2s:   failover n2
  - 2.6s: admin n1 CLUSTER DELSLOTS 0
  - 2.7s: admin n3 CLUSTER ADDSLOTS 0
  - 2.9s: admin n1 CLUSTER SETSLOT 0 NODE n1
  - 2.9s: partition n1 | n2 for 1.2s
  - 5s:   rebalance slots 0..0 to n5 strategy immediate
  - 5s:   migrate slots 0..3 from n4 to n1

always:
  - the data model explains every answer and the final data

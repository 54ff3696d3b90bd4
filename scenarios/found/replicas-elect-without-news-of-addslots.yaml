# With `voters: all`, a slot goes to another shard while a majority of replicas is cut off. The old
# primary then dies, and these replicas elect its successor.
#
# Source: a variation of keys-come-before-the-added-slot.yaml.
#
# Shows: the new owner had waited for the primaries alone, and the successor served the slot, too.
#
# Must hold: an added slot is served only when the voters know of it.

scenario: replicas elect without news of addslots
version: 1
source: a variation of a failure of orrery hunt
shows: an added slot waits for the replicas that vote
holds: one node serves each slot
seed: 1..5
run: 12s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3 n5, c: n4}
  settings: {node-timeout: 5s, appendfsync: always, voters: all}

workload:
  - hot: clients 2 rate 100/s keys uniform 10 only slots 0..0 mix set 1 get 1 from 2.2s

timeline:
  - 1s: partition n1 n4 | n2 n3 n5 for 1.7s
  - 1.5s: admin n1 CLUSTER DELSLOTS 0
  - 1.8s: admin n4 CLUSTER ADDSLOTS 0
  - 2.6s: kill n1
  - 2.6s: cut n4 <-> n2 n3 n5 for 6s

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

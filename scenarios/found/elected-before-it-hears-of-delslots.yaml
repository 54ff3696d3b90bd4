# An operator gives a slot to another shard while a replica is cut off. That replica is elected in
# the moment at which the cut heals.
#
# Source: a variation of keys-come-before-the-added-slot.yaml.
#
# Shows: the votes were a lease, so the winner served the slot beside its new owner.
#
# Must hold: a vote is a lease only if the voter knows the same slots of the shard.

scenario: elected before it hears of delslots
version: 1
source: a variation of a failure of orrery hunt
shows: a new primary learns of a lost slot before it serves
holds: one node serves each slot
seed: 1..10
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s, appendfsync: always}

workload:
  - hot: clients 2  rate 100/s  keys uniform 10  only slots 0..0  mix set 1 get 1  from 2.2s

timeline:
  - 1s:   isolate n2  for 1.9s
  - 1.5s: admin n1 CLUSTER DELSLOTS 0
  - 1.8s: admin n4 CLUSTER ADDSLOTS 0
  - 2s:   failover n2

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

# A primary adds a slot while its replica is cut off. The replica then gets the keys, and is elected
# before it hears of the slot.
#
# Source: orrery hunt.
#
# Shows: the new primary took the keys for those of another shard, and dropped them.
#
# Must hold: it asks the voters for accord before it drops keys.

scenario: keys come before the added slot
version: 1
source: orrery hunt
shows: a new primary keeps the keys of a slot that was just added
holds: no key is lost
seed: 2015989
run: 100s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s, appendfsync: always, replication: async, slow-return: 3s}

workload:
  - warmed: clients 2 rate 10/s keys uniform 6 mix strings 1 hashes 1 renames 1 transactions 1
  - hot:    clients 1 rate 30/s keys uniform 10 only slots 5463..5463 mix set 1 get 1

timeline:
  - 60s: power off n1 restart after 5.8s
  - 80s: kill n3
  - 93s: isolate n1 for 1.9s
  - 94s: admin n2 CLUSTER DELSLOTS 5463
  - 94s: admin n2 CLUSTER ADDSLOTS 5463
  - 94s: failover n1

always:
  - the data model explains every answer and the final data

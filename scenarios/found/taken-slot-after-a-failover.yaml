# An operator takes a slot of a shard that is cut off. Its replica takes over when the cut heals.
#
# Source: a trial on real nodes.
#
# Shows: the new primary dropped the keys of the slot in silence.
#
# Must hold: the ledger lists them.

scenario: taken slot after a failover
version: 1
source: a trial on real nodes
shows: a new primary finds keys of a slot that was taken
holds: they are listed
seed: 1..200
run: 15s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - old: clients 1  rate 20/s  keys unique  only slots 101..101  mix set 1  until 1s

timeline:
  - 2s: partition n1 n4 | n2 n3 n5 n6  for 4s
  - 5s: admin n2 CLUSTER SETSLOT 101 NODE n2
  - 5.8s: kill n1  restart after 4s

finally:
  - acknowledged writes lost >= 1
  - every lost write is in the ledger

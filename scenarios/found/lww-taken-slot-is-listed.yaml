# An operator takes a slot of an lww shard that is down, and a second one of a shard that is cut
# off.
#
# Source: the hunt.
#
# Shows: the first shard dropped its keys in silence when it returned. A member of the taker served
# the second slot beside its old owner.
#
# Must hold: the keys are listed, and one shard serves a slot at a time.

scenario: lww taken slot is listed
version: 1
source: the hunt
shows: slots are taken from lww shards
holds: their keys are listed, and they have one owner
seed: 1..200
run: 20s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2, b: n3 n4, c: n5, d: n6, e: n7}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww}

network:
  default: latency normal 5ms 1ms

timeline:
  - 0.5s: expect n1 answers SET k2 old -> OK
  - 1s:   kill n1 n2  restart after 5s
  - 4s:   admin n3 CLUSTER DELSLOTS 449
  - 4.2s: admin n3 CLUSTER ADDSLOTS 449
  - 8.5s: expect n1 answers CLUSTER LEDGER -> k2*
  - 9s:   isolate n7 for 6s
  - 12s:  admin n3 CLUSTER DELSLOTS 16000
  - 12s:  admin n3 CLUSTER ADDSLOTS 16000

always:
  - at most one node serves writes of a slot

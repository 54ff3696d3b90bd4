# The node that forgets a primary has heard that its replica has left, and the primary has not.
#
# Source: orrery hunt.
#
# Shows: the last member lists nothing.
#
# Must hold: FORGET waits until the primary knows.

scenario: last member does not know that it is last
version: 1
source: orrery hunt
shows: the last member lists nothing
holds: FORGET waits until the primary knows
seed: 254
run: 78023ms
cluster:
  nodes: n1..n6
  shards: {a: n1..n2, b: n3, c: n4..n5, d: n6}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    slow-window: 2s
    slow-return: 3s
    forget: 60s
    lww-absent-max: 1s
network:
  default: latency uniform 1ms 30ms
disk:
  default: sync exp 2ms  torn 100%
workload:
  - old:       clients 1 rate 1/s keys uniform 8 preload 8 only slots 12290..12293 mix get 1 until 4521ms
  - kv:        clients 2 retries 0 rate 15/s keys uniform 10 only slots 12290..12290 timeout 200ms mix counters 2 hashes 1 until 4521ms
  - log:       clients 6 pinned to n1 n2 n3 n4 n5 n6 rate 120/s keys unique mix set 1 timeout 1s until 4521ms
  - latecomer: clients 1 rate 10/s keys uniform 20 mix set 1 timeout 2s from 74523ms until 76023ms
timeline:
  - 2001ms:                forget n1 on random 1 of n1 n2 n3 n4 n5 n6 except n2 n1
  - 2021ms:                admin n2 CLUSTER REPLICATE n3
  - 5021ms..8021ms/1500ms: stop forgotten nodes
  - 5022ms..8022ms/1500ms: failover orphaned replica of shard a force
  - 5023ms..8023ms/1500ms: adopt orphaned slots on random 1 of primaries
settle:
  at: 3521ms
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down
  - committed entries never change
  - the data model explains every answer and the final data
  - no deleted key returns
eventually:
  - within 11502ms of settle: all slots served
  - within 71502ms of settle: every slot has exactly one owner
  - within 71502ms of settle: all views agree
  - within 71502ms of settle: moves of slots are done
  - within 71502ms of settle: all requests of latecomer succeed for 1s
finally:
  - replicas converge
  - no key is outside its shard
  - every lost write is in the ledger
  - no increment is applied twice

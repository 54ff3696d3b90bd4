# What the rules are for, survived: two primaries with one epoch, an owner that is cut off, deletions.
scenario: settled
version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv:    clients 5  rate 100/s  keys uniform 500  mix set 40 get 30 del 30  timeout 500ms  until 55s
  - local: clients 3  attached to n2  rate 50/s  keys unique  only shard b  mix set 1  timeout 500ms  until 55s
timeline:
  - 10s: isolate n2 with its clients                as alone
  - 15s: failover n5 takeover
  - 15s: bump-epoch n2
  - 25s: heal alone
  - 30s: cut n3 <-> n6                              for 2500ms
  - 35s: isolate n4                                 for 1500ms
  - 40s: pause n1                                   for 1900ms
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - every slot has at most one owner
  - at most one vote per voter and epoch
  - epochs never go down
  - no deleted key returns
eventually:
  - within 5s of heal alone: epochs of primaries are distinct
finally:
  - acknowledged writes lost >= 1
  - every lost write is in the ledger
  - every lost write is in the ledger unless unsynced
  - ledger lists >= 1 writes
  - time to agreement after alone <= 1s             # fails
  - fence time <= 3s
  - fence time <= 1ms                               # fails
  - promotions of n2 = 0
  - reached epoch collision
  - reached fenced
  - reached partial sync
  - reached probe refuted
  - reached view split

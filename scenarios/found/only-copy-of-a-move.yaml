# Keys move to a shard whose replica is dead, and the disk of its primary is then wiped.
#
# Source: the hunt, which took this loss for a fault when the replica had restarted again.
#
# Shows: a move does not wait for a dead replica, so the keys have one copy until it is back.
#
# Must hold: the replica takes over with its old data. The model explains the loss of the moved
# keys by the wiped disk, however often the replica has restarted without its primary.
scenario: only copy of a move
version: 1
source: the hunt
shows: moved keys have one copy while the target's replica is dead
holds: the wiped disk explains their loss
seed: 1..20
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}
workload:
  - old: clients 1  rate 10/s  keys uniform 20  preload 20  only slots 0..63  mix get 1
  - own: clients 1  rate 10/s  keys uniform 20  preload 20  only slots 6000..6063  mix get 1
timeline:
  - 1s:   kill n4
  - 2s:   rebalance slots 0..63 to n3 strategy immediate
  - 4s:   kill n3 losing data
  - 5s:   start n4
  - 6s:   restart n3 n4
always:
  - the data model explains every answer and the final data
eventually:
  - at 11s: n4 is primary of shard b
finally:
  - keys lost of old = 20
  - keys lost of own = 0

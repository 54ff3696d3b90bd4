# All disks of the source of a move are lost. Its primary first meets only its replica, and so ended its search for
# moved keys before it knew the target.
#
# Source: orrery hunt.
#
# Shows: a search for moved keys lasts until the node knows the cluster.
#
# Must hold: no moved key is hidden.

scenario: wiped source first meets its replica
version: 1
source: orrery hunt
shows: a search for moved keys lasts until the node knows the cluster
holds: no moved key is hidden
seed: 6410738
run: 11s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
  witnesses: w1
  seeds: n2 n2
disk:
  default: sync exp 1ms
workload:
  - kv:     clients 2 rate 15/s keys uniform 10 only slots 0..0 mix copies 1 edits 1 until 6.847s
  - fading: clients 1 rate 4/s keys unique preload 20 only slots 0..3 mix del 1 get 1 until 6.847s
timeline:
  - 2s:                      migrate slots 0..0 from n1 to n5 for 20ms
  - 4.292s:                  isolate n1 for 618ms
  - 4.292s:                  kill shard a losing disk restart after 0s
  - 10s:                     expect no moved key is hidden

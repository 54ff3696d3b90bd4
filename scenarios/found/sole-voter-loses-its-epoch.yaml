# The only voter wins an epoch behind a cut, and then loses its disk.
#
# Source: the hunt, shrunk.
#
# Shows: nobody knew that epoch any more, and the replica won it again.
#
# Must hold: a node that learns that it has had another disk skips epochs.

scenario: sole voter loses its epoch
version: 1
source: the hunt, shrunk
shows: an epoch has two winners
holds: a wiped node skips epochs
seed: 801159
run: 20s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    slow-return: 1s
    min-replicas-to-write: 1
    read-level: majority

network:
  default: bandwidth 100Mbit

disk:
  default: sync exp 2ms

workload:
  - warmed: clients 1 rate 30/s keys unique

timeline:
  - 1s:      hold n1 -> n2 for 957ms
  - 1.8s:    cut n1 <-> shard a for 2.663s
  - 2s:      stop n1 restart after 0s
  - 3s:      isolate n2 for 7s
  - 6.096s:  power off n1 restart after 3.904s
  - 8.935s:  isolate n2 for 3.014s
  - 12s:     failover n2
  - 12.115s: kill shard a restart after 985ms
  - 14s:     isolate n2 for 1s
  - 15s:     kill n1 losing disk restart after 1.411s

always:
  - at most one owner per slot and version

# A primary gets CLUSTER FORGET while its only replica takes a full copy.
#
# Source: a trial of removing nodes.
#
# Shows: the command went on after its wait, and the shard had no complete copy.
#
# Must hold: the command is refused, and the shard keeps its keys.

scenario: forget while the replica copies
version: 1
source: a trial of removing nodes
shows: a replica that copies is no copy
holds: no key is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
network:
  n1 <-> n4: latency 1ms  bandwidth 4Mbit
workload:
  - old: clients 1 rate 2/s keys uniform 200 preload 200 only slots 0..99 mix get 1 value 10kB
timeline:
  - 6s: kill n4 losing data  restart after 0s
  - 7s: forget n1 on n2
eventually:
  - within 2s of 12s: all slots served
finally:
  - keys lost of old = 0

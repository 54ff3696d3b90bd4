# All disks need a little more than slow-threshold for a sync. One becomes forty times slower for
# long, another one for a moment.
#
# Must hold: the first hands over to its replica, whose disk is far faster. No other primary does.

scenario: a slow disk among ordinary ones
version: 1
shows: a primary with a very slow disk stays, because its replica's disk counts as slow, too
holds: a disk is slow in comparison with the other disks of its shard
seed: 1..200
run: 60s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 5s, appendfsync: always}

disk: sync exp 6ms

workload:
  - kv: clients 6  rate 100/s  keys unique  mix set 8 get 2  timeout 1s  until 55s

timeline:
  - 10s: slow n1 disk x40  for 2s
  - 15s: slow n2 disk x40  for 35s  as slow

eventually:
  - within 30s of slow: n5 is primary of shard b

finally:
  - ownership changes <= 1
  - no acknowledged write is lost

# Slots move to a shard whose backlog is smaller than the keys that move.
#
# Source: the hunt, shrunk.
#
# Shows: the keys pushed the target's replica out of the backlog. The move waited for its full
# copy, sent more keys, and the replica waited longer for each next copy.
#
# Must hold: both ways to move slots go at the pace of the replica, which needs no full copy.

scenario: move outruns backlog
version: 1
source: the hunt, shrunk
shows: each batch of moved keys costs the target's replica a full copy
holds: the replica follows the stream
seed: 1..200
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings: {node-timeout: 2s, backlog-size: 16KiB, sync-window-size: 4KiB}

workload:
  - old: clients 1  rate 1/s  keys uniform 100  preload 100  only slots 0..3  value 20kB  mix get 1

timeline:
  - 1s: rebalance slots 0..1 to n2 strategy immediate
  - 4s: migrate slots 2..3 from n1 to n2

finally:
  - slots moved = 4
  - full syncs = 0
  - replicas converge

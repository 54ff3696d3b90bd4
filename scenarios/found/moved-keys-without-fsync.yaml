# Old keys move to nodes with `appendfsync: no`, which then lose their power.
#
# Source: the hunt, shrunk.
#
# Shows: the target did not sync the keys, and the source deleted them. So a power cut at the
# target took keys that had been on the source's disk.
#
# Must hold: both ways to move slots sync the keys, whatever the setting.

scenario: moved keys without fsync
version: 1
source: the hunt, shrunk
shows: a power cut takes keys that had been on the disk of another shard
holds: moved keys are synced with every setting
seed: 1..200
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4 n5}
  settings: {node-timeout: 1s, appendfsync: no}

workload:
  - old: clients 1  rate 200/s  keys unique  only slots 0..19  mix set 1  until 500ms

timeline:
  - 3s: rebalance slots 0..9 to n2 strategy immediate
  - 3s: migrate slots 10..19 from n1 to n4
  - 4s: power off n2 n4
  - 6.5s: power off n3 n5  restart after 10ms
  - 6.6s: restart n2 n4

finally:
  - slots moved = 20
  - no acknowledged write is lost

# CLUSTER FAILOVER waits until the replica has stored its full copy. That snapshot failed, and the replica took over
# all the same.
#
# Source: a review of the code.
#
# Shows: a replica without a log gives up a planned failover.
#
# Must hold: the old primary serves.

scenario: failover waits for a snapshot that fails
version: 1
source: a review of the code
shows: a replica without a log gives up a planned failover
holds: the old primary serves
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, backlog-size: 16kB, sync-window-size: 64kB}
network:
  n1 <-> n4: latency 1ms  bandwidth 8Mbit
disk: {n4: size 1MB}
workload:
  - fill: clients 1 rate 1/s keys uniform 600 preload 600 value 1kB only slots 100..200 mix get 1 until 1s
  - w: clients 1 rate 200/s keys unique only slots 0..99 mix set 1 value 100B from 2s until 4s
timeline:
  - 2s: kill n4 restart after 3s
  - 4s: disk slow n4 sync 50ms
  - 5.8s: admin n4 CLUSTER FAILOVER
  - 6.2s: expect n1 answers SET b 1 -> OK

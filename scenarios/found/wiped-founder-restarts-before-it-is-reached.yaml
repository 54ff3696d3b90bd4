# n1 owns all slots, and is the only seed. It returns without its disk, and restarts or sleeps before
# the other members have reached it.
#
# Source: a directed search.
#
# Shows: only the first start waits for survivors, so the node founds a second log.
#
# Must hold: the node listens for two heartbeats at each start before its first log.

scenario: wiped founder restarts before it is reached
version: 1
source: a directed search
shows: only the first start waits for survivors, so the node founds a second log
holds: the node listens for two heartbeats at each start before its first log
seed: 1
run: 8s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  seeds: n1
  settings: {node-timeout: 500ms, coordination: raft}
variants:
  restart: timeline.+.2510ms=kill n1 restart after 10ms
  sleep: timeline.+.2510ms=pause n1 asleep for 1s
workload:
  - kv: clients 2 rate 30/s keys uniform 20 preload 20 until 6s
timeline:
  - 1s: kill n1 losing disk restart after 1.5s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served

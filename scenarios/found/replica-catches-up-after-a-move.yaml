# A replica misses a move, catches up, takes over, and loses its power.
#
# Source: the hunt, shrunk.
#
# Shows: n2 receives the moved keys after the move has ended, so nobody asks it to sync them. With
# appendfsync no they are on no disk when it becomes the only node of its shard.
#
# Must hold: a replica syncs its log when its primary fails, so moved keys outlast the power cut.

scenario: replica catches up after a move
version: 1
source: the hunt, shrunk
shows: moved keys that a late replica has not synced
holds: no moved key is lost
run: 30s
seed: 1..20

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings:
    node-timeout: 2s
    appendfsync: no

workload:
  - old: clients 2 rate 100/s keys unique only slots 4096..4099 mix set 1 timeout 1s until 1s

timeline:
  - 2s: kill n2 restart after 6s
  - 5s: migrate slots 4096..4099 from n3 to n1
  - 14s: kill n1
  - 19s: power off n2 restart after 1s

always:
  - the data model explains every answer and the final data

finally:
  - moves of slots are done
  - acknowledged writes lost = 0

# A forgotten member of an lww shard is met again after slots of the shard have moved.
#
# Source: the hunt, shrunk.
#
# Shows: it is a member again before it has caught up with the log.
#
# Must hold: it accepts no write for the moved slots.

scenario: lww member joins again
version: 1
source: the hunt, shrunk
shows: a forgotten lww member is met again after slots have moved
holds: it accepts no write for them
seed: 1..20
run: 7s

cluster:
  nodes: n3 n4 n5 n6 n7 n8
  shards: {a: n3 n4, b: n5 n6 n7 n8}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    backlog-size: 64KiB
    voters: all
    coordination: raft

network:
  default: latency normal 5ms 1ms

clocks:
  default: skew uniform -50ms 50ms

workload:
  - all: clients 3 asks any member rate 30/s keys uniform 10 only slots 8194..8257 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 8.9s

timeline:
  - 1s:   kill n6 restart after 800ms
  - 1.7s: leave n6
  - 3.8s: drain n6 strategy gradual keys 200/s p99 0s
  - 3.9s: stop n7 restart after 1s
  - 6.3s: meet n6 via n4

always:
  - the data model explains every answer and the final data

# A write with a new stamp wins over a concurrent delete, and the shard then changes to async.
#
# Source: orrery hunt.
#
# Shows: the judge took a read under async for the return of a deleted key.
#
# Must hold: a delete that is listed as a conflict has not been lost in silence.

scenario: lww delete loses then async
version: 1
source: orrery hunt
shows: a listed delete loses before a change to async
holds: no deleted key returns
seed: 1635351
run: 20s

cluster:
  nodes: n3 n4
  shards: {b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    voters: all
    read-level: all
    lww-absent-max: 4s

workload:
  - all: clients 5 pinned to n3 n4 rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2

timeline:
  - 2s:   clock n4 wall jump 3155s
  - 2s:   kill n4 restart after 0s
  - 3.7s: restart n3 n4 with replication=async

always:
  - no deleted key returns

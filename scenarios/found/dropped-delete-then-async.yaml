# An absent member undoes a dropped delete, and the shard changes to async.
#
# Source: the hunt, shrunk.
#
# Shows: A member is absent for longer than lww-absent-max, so a deleted key returns. No lww member
# runs at the end.
#
# Must hold: The ledger check still knows that the members had dropped the delete.

scenario: dropped delete then async
version: 1
source: the hunt, shrunk
shows: a delete that was dropped after lww-absent-max, judged after a change to async
holds: the check accepts the documented loss
seed: 867624
run: 40s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    slow-window: 500ms
    lww-absent-max: 4s

workload:
  - all: clients 3 attached to n1 n2 asks nearest member rate 10/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 until 7s

timeline:
  - 1s:  isolate n1
  - 10s: restart any with replication=async active-replica=no

settle:
  at: 5s

finally:
  - every lost write is in the ledger

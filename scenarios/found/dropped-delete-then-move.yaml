# An absent member undoes a dropped delete, and then the slot moves.
#
# Source: the hunt, shrunk.
#
# Shows: Two members are apart for longer than lww-absent-max, so a deleted key returns. A move then
# removes it from their shard.
#
# Must hold: The ledger check judges the value that has moved.

scenario: dropped delete then move
version: 1
source: the hunt, shrunk
shows: a delete that was dropped after lww-absent-max, judged after a move
holds: the check accepts the documented loss
seed: 877312
run: 117s

cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 5s
    appendfsync: no
    replication: lww
    voters: all
    failover: no
    full-syncs-max: 1
    sync-window-size: 32KiB
    lww-absent-max: 4s
    piece-size: 64B
    coordination: raft
  spares: n5

network:
  default: latency lognormal 500us p99 3ms

clocks:
  default: skew uniform -50ms 50ms

disk:
  default: sync exp 1ms torn 0%

workload:
  - all: clients 6 pinned to n1 n2 n3 n4 rate 60/s keys uniform 40 only slots 8194..8257 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 43s

timeline:
  - 10s: cut n1 <-> n3 for 5s
  - 10s: cut n2 <-> n4 for 5s
  - 10s: drain n4 strategy off-peak window 00:00-06:00
  - 10s: isolate n1 for 30s
  - 10s: rebalance change strategy immediate concurrent 20
  - 30s: hold n2 -> n3 for 9s
  - 30s: admin n1 n2 n3 n4 CONFIG SET active-replica yes
  - 30s: rebalance slots 1367..1367 to n3 strategy off-peak window 00:00-06:00
  - 33s: partition n1 n3 | n2 n4 for 10s
  - 39s: pause n1 for 11s
  - 39s: cut inbound of n2 n3 for 0s
  - 50s: restart any with replication=lww active-replica=no

settle:
  at: 40s

finally:
  - every lost write is in the ledger

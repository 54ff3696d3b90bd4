# A member of a cache restarts, and is rebuilt before it has had a heartbeat.
#
# Source: the hunt, shrunk.
#
# Shows: it holds a delete that no other member has received, and finds a later SET.
#
# Must hold: the delete is listed as a conflict.

scenario: lww rebuild before a heartbeat
version: 1
source: the hunt, shrunk
shows: a rebuild meets a delete that nobody else has
holds: every conflict is listed
seed: 1066281
run: 16s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4, c: n5 n6 n7}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    process-evidence: no
    slow-window: 500ms
    log-rotate-size: 64KiB
    maxmemory: 250KiB
    maxmemory-policy: allkeys-random

disk:
  default: sync exp 2ms torn 50%

workload:
  - warmed: clients 2 rate 30/s keys uniform 20 mix strings 3 hashes 2 expiries 2 timeout 1s until 18.199s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..17 mix set 1 value 8kB until 18.199s
  - all:    clients 6 attached to n1 n2 n3 n4 n5 n6 n7 asks nearest member rate 60/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 18.199s
  - carts:  clients 2 asks any member tokens think 200ms keys uniform 10 mix set 1 get 2 until 18.199s

timeline:
  - 1.688s:  admin n4 BGSAVE
  - 1.691s:  stop n4 restart after 380ms
  - 2.994s:  stop n4 gracefully restart after 1.647s
  - 3.688s:  admin n3 n6 CONFIG SET cluster-node-timeout 375
  - 3.695s:  rebalance slots 2681..2780 to n5 strategy off-peak window 00:00-06:00 retries 2
  - 6.573s:  stop n3 gracefully restart after 2ms
  - 7.427s:  rebalance slots 2..65 to n4 strategy gradual retries 2
  - 8.781s:  kill n4 restart after 1.254s
  - 9.471s:  rebalance abort finish
  - 11.121s: isolate n2 for 1.6s
  - 12.695s: isolate n1 for 1.315s
  - 13.804s: cut n2 -> n3 for 1.526s
  - 14.124s: rebalance slots 2..65 to n1 strategy gradual retries 2
  - 14.137s: rebalance slots 5961..6060 to n1 strategy gradual keys 10000/s p99 0s retries 2
  - 14.137s: stop n2 gracefully restart after 1.124s

always:
  - every conflict is listed

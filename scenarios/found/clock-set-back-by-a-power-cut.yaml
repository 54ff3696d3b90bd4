# A member loses its writes in a power cut, and starts with a clock that is behind.
#
# Source: the hunt, shrunk.
#
# Shows: The member's new write has an earlier stamp than its old ones. After another restart it took
# a value that descends from the old ones for a successor of the new one, and listed nothing.
#
# Must hold: The new write is listed as a conflict.

scenario: clock set back by a power cut
version: 1
source: the hunt, shrunk
shows: stamps that go back between incarnations
holds: every conflict is listed
seed: 960247
run: 13s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    spread-commands: refuse
    slow-window: 500ms
    rank-delay: 0ms
    maxmemory: 500KiB
    maxmemory-policy: volatile-lfu
    voters: all

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 2ms torn 50%

workload:
  - kv:  clients 2 attached to n1 n2 n3 rate 10/s keys zipf 100 0.99 mix set 2 get 3 del 2 timeout 300ms value 2kB until 15.3s
  - all: clients 6 attached to n1 n2 n3 asks nearest member rate 30/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 15.3s

timeline:
  - 5s:    clock n2 wall jump -1359.187686489s for 12.1s
  - 5s:    kill n2 restart after 1.4s
  - 3.7s:  clock n1 wall jump -16.95129302s for 11.6s
  - 6s:    kill n3 restart after 2.9s
  - 10s:   failover n2
  - 6.4s:  isolate shard a for 0s
  - 6.4s:  power off n1 n2 restart after 0s
  - 8.4s:  tear n2 next log write at byte 17 restart after 5.8s
  - 8.8s:  disk errors n1 10% for 2s
  - 9.4s:  kill n3 restart after 3.2s
  - 9.6s:  clock n2 wall jump -1645.38960712s for 700ms
  - 9.7s:  clock n1 mono jump 10s
  - 10.9s: clock n3 wall jump 645.317786ms for 1.5s
  - 11.8s: isolate n2 for 0s
  - 11.8s: power off n1 n3 restart after 0s
  - 12s:   clock n2 wall jump -1026.718467926s for 3.4s
  - 12s:   kill n2 restart after 2.1s
  - 12.6s: clock n2 wall jump -13.410380737s for 12.4s

always:
  - every conflict is listed

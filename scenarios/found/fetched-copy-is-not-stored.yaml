# A member of `lww` fetches an evicted key while its disk is full, and restarts.
#
# Source: the hunt, shrunk.
#
# Shows: the model of the data took the missing key for a lost write.
#
# Must hold: the key counts as evicted again.

scenario: fetched copy is not stored
version: 1
source: the hunt, shrunk
shows: a false alarm of the model
holds: the model explains the miss
seed: 721974
run: 10s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    require-full-coverage: yes
    process-grace: 0s
    slow-window: 2s
    maxmemory: 250KiB
    maxmemory-policy: allkeys-lfu
    maxmemory-samples: 16

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 1ms

workload:
  - kv:     clients 2 rate 60/s keys zipf 100 0.99 only slots 2..65 mix set 2 get 3 del 2 timeout 300ms read replicas
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..65 value 8kB ttl 3s
  - all:    clients 3 asks any member rate 10/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms
  - carts:  clients 2 asks any member tokens think 200ms keys uniform 10 mix set 1 get 2

timeline:
  - 1s:           cut n1 <-> n2 for 540ms
  - 1.533s:       stop n1
  - 1.561089502s: restart n1 n2 n3 with coordination=raft
  - 2.234s:       failover n3
  - 2.3s:         failover n1
  - 4.784s:       stop n3 gracefully restart after 1.128s
  - 7s:           disk full n1 for 1.605s
  - 7.1s:         restart n1 n3
  - 9s:           power off n2

always:
  - the data model explains every answer and the final data

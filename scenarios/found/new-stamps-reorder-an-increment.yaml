# A member with a fast clock deletes a hash, increments a field of it, and then gives its writes new
# stamps.
#
# Source: orrery hunt.
#
# Shows: the increment got its new stamp before the delete did. The member had evicted keys, so its
# delete also takes earlier fields that it lacks, and the other member dropped the increment.
#
# Must hold: new stamps keep the order of increments, too.

scenario: new stamps reorder an increment
version: 1
source: orrery hunt
shows: an increment that is lost after a wrong clock
holds: new stamps keep the order
seed: 2203186
run: 72s

cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    backlog-size: 16KiB
    maxmemory: 500KiB
    maxmemory-policy: volatile-lru
    coordination: raft

network:
  default: latency lognormal 2ms p99 30ms

disk:
  default: sync exp 1ms

workload:
  - mixed:  clients 2 attached to n1 n2 n3 n4 n5 rate 60/s keys uniform 60 only slots 8192..8255 mix counters 2 strings 1 expiries 1 retries 0
  - all:    clients 3 pinned to n1 n2 n3 n4 n5 rate 10/s keys uniform 40 only slots 8192..8255 timeout 300ms
  - filler: clients 1 rate 30/s keys uniform 60 only slots 8192..8207 mix set 1 value 8kB ttl 3s until 72s

timeline:
  - 1s:      isolate n2 for 16.7s
  - 17.81s:  kill n3 restart after 12.19s
  - 29s:     kill n4
  - 35s:     kill n1 restart after 5s
  - 40s:     clock n4 wall jump 491s
  - 40s:     kill n4 restart after 16.403s
  - 54.408s: isolate n5 for 42ms
  - 60.695s: stop n5 restart after 9.305s

always:
  - the data model explains every answer and the final data

# A member of lww evicts a key and goes down. The other member, which was forgotten, returns with
# the key and is forgotten again.
#
# Source: orrery hunt.
#
# Shows: the data model took the eviction for a lost write.
#
# Must hold: the eviction explains the missing key.

scenario: readmitted member has an evicted key
version: 1
source: orrery hunt
shows: the data model took the eviction for a lost write
holds: the eviction explains the missing key
seed: 5107323
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    voters: all
    max-voters: 2
    probe-fanout: 2
    slow-window: 2s
    slow-return: 1s
    replica-validity: 1s
    maxmemory: 250KiB
    maxmemory-policy: allkeys-lru
    n2: {maxmemory: 0}
network:
  default: latency normal 5ms 1ms
disk:
  default: sync exp 10ms
workload:
  - kv:     clients 1 rate 10/s keys uniform 100
  - warmed: clients 2 rate 30/s keys uniform 6 mix strings 1 hashes 1 renames 1 transactions 1
  - filler: clients 1 rate 30/s keys uniform 60 only slots 8192..8207 mix set 1 value 8kB until 20.9s
  - all:    clients 3 attached to n1..n4 asks nearest member rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 20.9s
timeline:
  - 1s:     isolate n4 for 2.98s
  - 1s:     kill n4 restart after 0s
  - 1.3s:   restart n4
  - 3s:     isolate n4 for 1.72s
  - 3s:     kill n4 restart after 0s
  - 4s:     forget n4 on n1
  - 4.7s:   kill n3 restart after 1.5s
  - 4.72s:  meet n4 via n1
  - 5s:     isolate n4
  - 7s:     kill n3
  - 8.91s:  isolate n4
  - 10s:    isolate n1 for 2s
  - 10s:    restart n2 with replication=async active-replica=no
  - 11.19s: forget n4 on n3
  - 11.9s:  restart n3 with replication=async active-replica=no
always:
  - the data model explains every answer and the final data

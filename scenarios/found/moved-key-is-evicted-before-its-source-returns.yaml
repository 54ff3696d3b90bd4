# A target evicts a moved key, and the source returns without news of the move.
#
# Source: orrery hunt.
#
# Shows: the model saw the old copy at the source, and forgot the eviction.
#
# Must hold: an eviction at the new owner explains the missing key.

scenario: moved key is evicted before its source returns
version: 1
source: orrery hunt
shows: a moved key is evicted
holds: the model explains every answer
seed: 3
run: 10s
cluster:
  nodes: n1..n2
  shards: 2 x 1 primary
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    process-grace: 1s
    slow-return: 3s
    replica-validity: 1s
    failover: no
    lww-absent-max: 4s
    maxmemory: 150KiB
    maxmemory-policy: volatile-lfu
    voters: all
    coordination: raft
workload:
  - mixed:  clients 4 rate 30/s keys uniform 20 mix counters 2 strings 1 expiries 1
  - filler: clients 1 rate 30/s keys uniform 60 only slots 8194..8197 value 8kB ttl 1h
timeline:
  - 0s:                                  restart n1 n2 with replication=lww
  - 1.07s:                               drain n2 strategy immediate retries 2
  - 1.808s:                              power off primary of shard b restart after 1.192s
  - when move reaches handing-over +0ms: cut inbound of n2
always:
  - the data model explains every answer and the final data

# A member of a cache hears a peer, which does not hear it and so holds an old write back.
#
# Source: the hunt, shrunk.
#
# Shows: the member evicts the newer value, and then the old write arrives.
#
# Must hold: the old value does not return.

scenario: lww old write after an eviction
version: 1
source: the hunt, shrunk
shows: an old write arrives after the newer value could have been evicted
holds: the old value does not return
seed: 943858
run: 10s

cluster:
  nodes: n1..n6
  shards: 2 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    lww-absent-max: 4s
    maxmemory: 100KiB
    maxmemory-policy: allkeys-lru
    coordination: raft

workload:
  - mixed: clients 4 rate 10/s keys uniform 60 mix strings 4 large 1 timeout 1s until 6s
  - all:   clients 3 asks any member rate 30/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 6s

timeline:
  - 0s: restart n3
  - 1s: partition n1 n3 n4 | n5 for 1.5s
  - 3s: partition n1 | n3 n5 n4 n6 for 1.3s

always:
  - the data model explains every answer and the final data

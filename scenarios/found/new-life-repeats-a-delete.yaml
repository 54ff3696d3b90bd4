# Two members begin a deleted counter anew, one of them with a fast clock.
#
# Source: a hunt with heavy eviction.
#
# Shows: the start of the new life acts as a second delete.
#
# Must hold: the increments of both count.

scenario: new life repeats a delete
version: 1
source: a hunt with heavy eviction
shows: the start of the new life acts as a second delete
holds: the increments of both count
seed: 1531
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    maxmemory: 60KiB
    maxmemory-policy: allkeys-random
    voters: all
    backlog-size: 2KiB
workload:
  - sites:  clients 4 asks any member rate 50/s keys uniform 10 only slots 0..0 shared mix counters 3 hashes 1 strings 1 expiries 1 renames 1 retries 0 timeout 300ms
  - filler: clients 1 rate 10/s keys uniform 60 only slots 0..3 value 2kB
timeline:
  - 1s:   isolate n2 for 1.6s
  - 1s:   clock n2 wall jump 48s
  - 1s:   kill n2
  - 1.5s: cut outbound of n3 for 1.4s
  - 2.5s: restart shard a
always:
  - the data model explains every answer and the final data

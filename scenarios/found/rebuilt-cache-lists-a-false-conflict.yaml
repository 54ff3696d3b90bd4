# A cache that needs a rebuild gets two writes, and the delete between them is gone.
#
# Source: a hunt with heavy eviction.
#
# Shows: it lists them as a certain conflict.
#
# Must hold: no such conflict is certain while any member has dropped deletes that it lacks.

scenario: rebuilt cache lists a false conflict
version: 1
source: a hunt with heavy eviction
shows: it lists them as a certain conflict
holds: no such conflict is certain while any member has dropped deletes that it lacks
seed: 211
run: 30s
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
    n2: {maxmemory: 0}
workload:
  - sites:  clients 4 asks any member rate 50/s keys uniform 10 only slots 0..0 shared mix counters 3 hashes 1 strings 1 expiries 1 renames 1 retries 0 timeout 300ms
  - filler: clients 1 rate 10/s keys unique only slots 0..3 value 2kB
timeline:
  - 13.1s:   kill n1
  - 14s:     isolate n1 for 3s
  - 14s:     clock n1 wall jump -6s
  - 14s:     kill n1 restart after 0s
  - 18.066s: partition n1 n2 | n3 for 3.934s
  - 18.5s:   cut n1 <-> shard a for 2.5s
always:
  - every conflict is listed

# After a cut, n2 catches up and answers a comparison before it sends its next heartbeat.
#
# Source: a hunt with heavy eviction.
#
# Shows: a cache that takes its mate for outdated ignores a new increment.
#
# Must hold: the increment arrives.

scenario: cache compares before a heartbeat
version: 1
source: a hunt with heavy eviction
shows: a cache that takes its mate for outdated ignores a new increment
holds: the increment arrives
seed: 319
run: 18.795s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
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
  - 1s:      clock n3 wall jump 16s
  - 1.476s:  restart n1
  - 6.476s:  leave n3
  - 6.614s:  pause n2 for 1.83s
  - 11.977s: cut inbound of n1 for 1.178s
  - 12.837s: isolate n2 for 1.318s
always:
  - the data model explains every answer and the final data

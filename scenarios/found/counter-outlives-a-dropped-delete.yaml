# n1 continues a counter after a delete that it has dropped, and that n3 still has.
#
# Source: a hunt with heavy eviction.
#
# Shows: the delete takes the new increment.
#
# Must hold: the increment stays.

scenario: counter outlives a dropped delete
version: 1
source: a hunt with heavy eviction
shows: the delete takes the new increment
holds: the increment stays
seed: 1134
run: 31s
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
  - sites:  clients 4 asks any member rate 50/s keys uniform 10 only slots 0..0 shared mix counters 3 hashes 1 strings 1 expiries 1 renames 1 retries 0 timeout 300ms until 24603ms
  - filler: clients 1 rate 10/s keys uniform 60 only slots 0..3 value 2kB mix set 1 until 24603ms
timeline:
  - 2.517s:  hold n1 <-> n3 for 1.243s
  - 4.128s:  power off n1 restart after 2.741s
  - 8.627s:  rate clients 200/s for 36ms
  - 9.193s:  rate clients 5/s for 306ms
  - 9.39s:   stop n2 restart after 1.74s
  - 13.775s: isolate n3 with its clients for 2.845s
  - 14.457s: rate clients 5/s for 1.29s
  - 16.478s: isolate n1 with its clients for 1.525s
always:
  - the data model explains every answer and the final data

# A member of lww misses the delete of a hash that expires.
#
# Source: the hunt, shrunk.
#
# Shows: a comparison brings the delete of the hash before the deletes of its fields. The member took
# its own field for a survivor, and gave the hash its old expiry back.
#
# Must hold: the member merges that delete last, so a later field does not expire.

scenario: hash deleted before its fields
version: 1
source: the hunt, shrunk
shows: a member of lww misses the delete of a hash
holds: a later field does not get the old expiry
seed: 810214
run: 10s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2 n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    slow-window: 500ms

network:
  default: latency normal 5ms 1ms

clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm

disk:
  default: sync exp 2ms torn 0%

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 only slots 2..65 mix get 1 value 2kB until 6.5s
  - mixed: clients 4 rate 60/s keys uniform 6 mix hashes 2 expiries 1 timeout 300ms until 6.5s
  - sites: clients 3 pinned to n1 n2 n3 n4 rate 60/s keys uniform 4 shared mix hashes 2 expiries 1 retries 0 timeout 300ms until 6.5s

timeline:
  - 1.4s:  hold n1 -> shard a for 600ms
  - 1.7s:  isolate n1 with its clients for 1.26s
  - 2.7s:  power off n1 restart after 1.26s
  - 2.81s: restart n2
  - 2.95s: isolate n2 for 700ms
  - 3.32s: kill n2 restart after 0s
  - 3.96s: partition n1 n4 | n2 n3 for 880ms
  - 3.96s: isolate n2 for 1.11s

always:
  - the data model explains every answer and the final data

# A power cut takes a member back to a counter that has expired since.
#
# Source: orrery hunt.
#
# Shows: the member receives the later SET again, and ends its own increments with the old life.
#
# Must hold: all members agree on the result.

scenario: lww expired counter after a power cut
version: 1
source: orrery hunt
shows: an expired counter returns at one member
holds: the model explains the count
seed: 1571477
run: 13.21s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    coordination: raft
    rank-delay: 100ms

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - mixed: clients 4 rate 30/s keys uniform 6 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1
  - sites: clients 1 pinned to n1..n3 rate 60/s keys uniform 4 mix counters 2 strings 1 expiries 1
  - kv:    clients 4 rate 30/s keys uniform 100 mix set 1 get 1 timeout 300ms

timeline:
  - 1s:    cut n1 <-> n2 for 1s
  - 1.29s: isolate n1 for 2.74s
  - 3.45s: kill n3 restart after 3.55s
  - 5s:    cut n3 -> n2 for 4s
  - 9.32s: cut n1 <-> n2 for 1.68s
  - 11.1s: power off n1 restart after 0s

always:
  - the data model explains every answer and the final data

# A member fetches an evicted key just after the only member with a copy has restarted.
#
# Source: orrery hunt.
#
# Shows: the model expected an answer from that member.
#
# Must hold: a member that has just restarted counts as out of reach.

scenario: lww fetch from a restarted member
version: 1
source: orrery hunt
shows: a fetch does not wait for a member that has just restarted
holds: the data model explains all data
seed: 2000574
run: 30s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: lww
    voters: all
    heartbeat: 100ms
    slow-window: 500ms
    maxmemory: 250KiB
    maxmemory-policy: allkeys-random

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - mixed:  clients 1 rate 30/s keys uniform 6 only slots 2..65 mix strings 4 large 1
  - sites:  clients 6 attached to n1..n3 asks nearest member rate 30/s keys uniform 40 only slots 2..2 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..5 value 8kB

timeline:
  - 0s:     admin n2 CONFIG SET maxmemory 0
  - 21.54s: restart n2

always:
  - the data model explains every answer and the final data

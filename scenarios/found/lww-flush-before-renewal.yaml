# An lww member runs FLUSHALL while a key has expired there, and its PERSIST is still under way.
#
# Source: orrery hunt.
#
# Shows: the model expected the key to stay.
#
# Must hold: the flush ends the old life, as any write after the deadline does.

scenario: lww flush before renewal
version: 1
source: orrery hunt
shows: a flush may take a key whose renewal is late
holds: the data model explains all data
seed: 1640767
run: 30s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    lww-compare-every: 3s
    lww-compare-rate: 256KiB
    coordination: raft

workload:
  - mixed: clients 4 rate 30/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3

timeline:
  - 10s:   stop n1 restart after 2s
  - 18.6s: hold n2 -> n1 for 1.3s
  - 20s:   admin n1 FLUSHALL ASYNC

always:
  - the data model explains every answer and the final data

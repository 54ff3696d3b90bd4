# A member removes the expiry of an empty hash, and a second one writes a field. A third member gets
# only that field.
#
# Source: orrery hunt.
#
# Shows: the third member gave the field the old expiry.
#
# Must hold: the writer of the field begins a new life for all members.

scenario: lww new hash after a removed expiry
version: 1
source: orrery hunt
shows: a new hash does not get the expiry of an old one
holds: the data model explains all data
seed: 2016198
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    voters: all
    process-evidence: no
    process-grace: 0s
    slow-window: 500ms

network:
  default: latency normal 5ms 1ms
clocks:
  default: skew uniform -50ms 50ms

workload:
  - mixed: clients 4 rate 30/s keys unique timeout 300ms
  - sites: clients 6 asks any member rate 60/s keys uniform 10 only slots 0..0 shared mix hashes 2 expiries 1 retries 0 timeout 300ms

timeline:
  - 1s:    cut n1 -> n2 for 1s
  - 1.31s: isolate n1 for 890ms
  - 1.61s: cut n1 <-> shard a for 1.39s
  - 6.8s:  partition n2 | n3
  - 7.4s:  kill n2

always:
  - the data model explains every answer and the final data

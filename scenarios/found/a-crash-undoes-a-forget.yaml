# A node crashes while it stores a CLUSTER FORGET that no other node has heard of.
#
# Source: the hunt, shrunk.
#
# Shows: the other node stays a member.
#
# Must hold: the model counts the writes of that member.

scenario: a crash undoes a forget
version: 1
source: the hunt, shrunk
shows: a FORGET that is never stored
holds: the model explains all data
seed: 2317246
run: 17s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    slow-window: 2s
    voters: all

workload:
  - mixed: clients 4 rate 30/s keys uniform 6 mix strings 3 hashes 2 counters 2 expiries 3

timeline:
  - 0s:  tear n1 next state write at byte 17
  - 4s:  forget n2 on n1
  - 10s: restart n1 n2 with replication=async
  - 12s: failover n2 force
  - 14s: tear n2 next state write at byte 3 restart after 1s
  - 14s: restart n1 n2 with replication=lww

always:
  - the data model explains every answer and the final data

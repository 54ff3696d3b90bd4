# An increment survives a delete, and its writer's answer with the deadline has not reached a cut-off
# member.
#
# Source: the hunt, shrunk.
#
# Shows: that member shows later increments past the deadline, as rule 5 of docs/lww.md allows.
#
# Must hold: the data model accepts this.

scenario: lww restored deadline is late
version: 1
source: the hunt, shrunk
shows: a restored deadline that is late
holds: the model explains every answer
seed: 902354
run: 10s

cluster:
  nodes: n1..n4
  shards: 1 x 1 primary + 3 replicas
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    slow-window: 500ms
    rank-delay: 100ms
    voters: all
    coordination: raft

workload:
  - sites: clients 6 attached to n1..n4 asks nearest member rate 60/s keys uniform 4 shared mix counters 2 strings 1 expiries 1 until 152s

timeline:
  - 1s: cut n2 <-> n1

always:
  - the data model explains every answer and the final data

# Members drop their deletes during an absence, and then restart with a longer `lww-absent-max`.
#
# Source: the hunt.
#
# Shows: the absent member keeps a write that is older than a dropped delete.
#
# Must hold: the model judges by the setting that held during the absence.

scenario: absent-max is raised after deletes were dropped
version: 1
source: the hunt
shows: a late write outlives a dropped delete
holds: the model explains the write
seed: 8291723
run: 40s
cluster:
  nodes: n1..n8
  shards: {a: n1..n4, b: n5..n8}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    slow-return: 1s
    voters: all
    coordination: raft
workload:
  - all: clients 5 attached to n1..n8 asks nearest member rate 10/s keys uniform 10 only slots 8192..8255 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2
timeline:
  - 1s:    isolate n6 for 3.4s
  - 5s:    restart n7 with bus-key=other
  - 10s:   restart n5 n6 n8 with lww-absent-max=1s
  - 28.9s: restart any with bus-key=other
  - 30s:   restart n5 n6 n8 with lww-absent-max=24h
always:
  - the data model explains every answer and the final data

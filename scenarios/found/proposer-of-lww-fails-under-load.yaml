# A primary proposes the change to lww under load, and loses power with writes that its replica lacks. It returns
# after `lww-absent-max`. Its last writes were dropped, and the data model excused that as the loss of a failover.
#
# Source: a review of the code.
#
# Shows: these writes merge.
#
# Must hold: the data model explains the final data.

scenario: proposer of lww fails under load
version: 1
source: a review of the code
shows: these writes merge
holds: the data model explains the final data
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft, lww-absent-max: 4s}
network:
  default: latency 10ms
workload:
  - w: clients 10 rate 600/s keys unique mix set 1 until 3s
timeline:
  - 400ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1525ms: cut n1 -> n2 for 2s
  - 1624ms: power off n1 restart after 12s
always:
  - the data model explains every answer and the final data
finally:
  - no acknowledged write is lost

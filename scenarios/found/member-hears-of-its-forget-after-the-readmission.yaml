# n2 hears of its FORGET just after the others have admitted it again. Later the shard changes to
# lww.
#
# Source: orrery hunt.
#
# Shows: the data model took n2 for forgotten, and its writes for void.
#
# Must hold: the data model explains the writes of n2.

scenario: member hears of its forget after the readmission
version: 1
source: orrery hunt
shows: the data model took n2 for forgotten, and its writes for void
holds: the data model explains the writes of n2
seed: 1
run: 60s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    replica-validity: 1s
    lww-compare-rate: 0
workload:
  - latecomer: clients 1 rate 10/s keys unique
timeline:
  - 1s:    isolate n2 for 4.17s
  - 2s:    forget n2 on n1
  - 3.3s:  restart n2
  - 5.18s: meet n2 via n1 n3
  - 10s:   failover n2
  - 20s:   restart any with replication=lww active-replica=no
always:
  - the data model explains every answer and the final data

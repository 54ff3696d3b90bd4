# A replica is forgotten. Its primary loses unsynced writes in a power cut, takes new ones and
# changes to lww. Then the replica is met again.
#
# Source: orrery hunt.
#
# Shows: the replica converted its own data, whose offset looked right. Its old values won over
# acknowledged writes.
#
# Must hold: a replica that took no part in the change fetches the data.

scenario: forgotten replica of a lost history enters lww
version: 1
source: orrery hunt
shows: old values replace acknowledged writes
holds: the model explains all data
seed: 13038
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings: {node-timeout: 500ms, appendfsync: no, replication: async, voters: all}
network:
  default: latency lognormal 1ms p99 8ms
disk:
  default: sync exp 10ms
workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 8194..8194 mix strings 1 renames 1 transactions 1 until 4.9s
timeline:
  - 1s:    hold n3 <-> n1 for 1.7s
  - 1.4s:  forget n3 on n2
  - 2.55s: power off n2
  - 5s:    restart any with replication=lww active-replica=no
  - 5.4s:  meet n3 via n1
settle:
  at: 3.942s
always:
  - the data model explains every answer and the final data

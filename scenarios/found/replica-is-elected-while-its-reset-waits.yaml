# A replica gets CLUSTER RESET just as its primary is cut off. It is elected while the command waits, and then refuses
# it. The data model took the replica for emptied, and so found no cause for the loss of the primary's last writes.
#
# Source: orrery hunt.
#
# Shows: a refused RESET loses no copy.
#
# Must hold: the data model explains every answer.

scenario: replica is elected while its reset waits
version: 1
source: orrery hunt
shows: a refused RESET loses no copy
holds: the data model explains every answer
seed: 6513326
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    replica-validity: 10s
    lww-conflicts-max: 8
    voters: all
    coordination: raft
  seeds: n3
workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 0..3 mix hset 3 hget 2 hdel 1
timeline:
  - 3s: partition n1 | n2 n3
  - 3s: admin n2 CLUSTER RESET
always:
  - the data model explains every answer and the final data

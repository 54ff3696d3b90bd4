# A replica is forgotten, and later met again through another shard.
#
# Source: the hunt, shrunk.
#
# Shows: its primary traced nothing, so the model of the data still left its writes out.
#
# Must hold: each node traces that the member is back.

scenario: forgotten and met again
version: 1
source: the hunt, shrunk
shows: a false alarm of the model
holds: the model explains all data
seed: 808125
run: 230s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    coordination: raft
    slow-return: 3s
    lww-absent-max: 1s
    maxmemory: 100KiB
    maxmemory-policy: volatile-ttl

clocks:
  default: skew uniform -50ms 50ms

workload:
  - mixed: clients 4 rate 10/s keys uniform 60 only slots 2..65 mix strings 4 large 1 timeout 1s until 170s

timeline:
  - 10s:  forget n2 on n1
  - 30s:  meet n2 via n3
  - 140s: admin n1..n3 CONFIG SET active-replica yes
  - 145s: kill n1 restart after 5s

always:
  - the data model explains every answer and the final data

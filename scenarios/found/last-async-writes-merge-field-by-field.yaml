# A successor completes the change to lww without the last async writes. When the cut ends, new
# fields of a hash arrive before a deleted one goes.
#
# Source: a failure of the hunt.
#
# Shows: fields of a hash merge one by one.
#
# Must hold: each field is the result of one of these writes.

scenario: last async writes merge field by field
version: 1
source: a failure of the hunt
shows: fields of a hash merge one by one
holds: each field is the result of one of these writes
seed: 1504265
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    slow-window: 500ms
    slow-return: 1s
    rank-delay: 0ms
    backlog-size: 64KiB
    lww-absent-max: 4s
workload:
  - old: clients 1 rate 1/s keys unique
  - kv:  clients 2 retries 0 rate 15/s keys uniform 4 timeout 200ms mix hset 3 hget 2 hdel 1
timeline:
  - 3s:    disk slow n6 sync 900ms for 2.66s
  - 3s:    restart n4..n6 with replication=lww
  - 5.66s: partition n1 n4 n6 | n2 n3 n5 for 1.63s
  - 5.66s: power off n6 n2 restart after 0s
always:
  - the data model explains every answer and the final data

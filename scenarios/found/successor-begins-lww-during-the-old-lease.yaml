# Under `raft`, a primary is cut off after one replica has agreed to change to `lww`.
#
# Source: the hunt, shrunk.
#
# Shows: that replica began lww at its election, while the old primary still took async writes.
#
# Must hold: the data model explains every answer.

scenario: successor begins lww during the old lease
version: 1
source: the hunt, shrunk
shows: that replica began lww at its election, while the old primary still took async writes
holds: the data model explains every answer
seed: 1504294
run: 16s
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
  - kv:  clients 2 retries 0 rate 15/s keys uniform 4 timeout 200ms mix hset 3 hget 2 hdel 1 until 6.5s
timeline:
  - 3s:    disk slow n6 sync 900ms for 2.66s
  - 3s:    restart n4..n6 with replication=lww
  - 5.66s: partition n1 n4 n6 | n2 n3 n5 for 1.63s
  - 5.66s: power off n6 n2 restart after 0s
always:
  - the data model explains every answer and the final data
  - no deleted key returns
finally:
  - all slots served
  - replication of shard b is lww
  - replicas converge

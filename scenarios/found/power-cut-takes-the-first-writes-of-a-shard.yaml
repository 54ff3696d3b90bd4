# With appendfsync no, a power cut hits the primary of a young shard. It then serves for a long time
# without its replica, which has the longer history.
#
# Source: a failure of the hunt.
#
# Shows: a primary without any synced write shares no history with its replica.
#
# Must hold: the replica does not replace the later writes.

scenario: power cut takes the first writes of a shard
version: 1
source: a failure of the hunt
shows: a primary without any synced write shares no history with its replica
holds: the replica does not replace the later writes
seed: 252
run: 20s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    replica-validity: 2s
    rank-delay: 100ms
    lww-conflicts-max: 8
workload:
  - kv: clients 2 rate 15/s keys uniform 4 timeout 200ms mix set 1 get 1 until 12.3s
timeline:
  - 4.001s: power off n1
  - 5s:     restart n1 with bus-key=other
  - 9.9s:   stop n1 gracefully restart after 1.1s
  - 13s:    restart any with bus-key=other
always:
  - the data model explains every answer and the final data

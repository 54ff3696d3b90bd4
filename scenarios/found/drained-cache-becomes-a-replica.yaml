# A slow cache that has given its slots away becomes a replica of another shard, and later its primary.
#
# Source: a review of the code.
#
# Shows: it takes its former slots into that shard, without their keys.
#
# Must hold: its claim ends when it changes its shard.

scenario: drained cache becomes a replica
version: 1
source: a review of the code
shows: it takes its former slots into that shard, without their keys
holds: its claim ends when it changes its shard
run: 25s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft}
timeline:
  - 1s: latency n1 -> any 30ms for 6s
  - 5s: admin n1 CLUSTER REPLICATE n2
  - 13s: failover n1
always:
  - at most one node serves writes of a slot
workload:
  - w: clients 1 rate 100/s keys unique mix set 1 from 10s until 12s
finally:
  - no acknowledged write is lost
  - slots max/mean <= 1.1

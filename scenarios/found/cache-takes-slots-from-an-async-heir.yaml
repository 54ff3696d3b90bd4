# With `failover: no`, the heir of a slow cache changes to `async`, and is later down for a moment.
#
# Source: a review of the code.
#
# Shows: the cache takes the slots, and their keys are lost.
#
# Must hold: the slots stay with the heir.

scenario: cache takes slots from an async heir
version: 1
source: a review of the code
shows: the cache takes the slots, and their keys are lost
holds: the slots stay with the heir
run: 25s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft, failover: no}
timeline:
  - 1s: latency n1 -> any 30ms for 6s
  - 5s: restart n2 with replication=async
  - 17s: kill n2 restart after 3s
always:
  - at most one node serves writes of a slot
workload:
  - w: clients 1 rate 100/s keys unique only slots 0..3276 mix set 1 from 14s until 16s
finally:
  - no acknowledged write is lost

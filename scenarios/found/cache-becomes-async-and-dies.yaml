# A node of a cache restarts with `replication: async`, and dies before all have heard of that.
#
# Source: orrery hunt --reassign.
#
# Shows: it acknowledges writes. A node that still takes it for a cache gives its slots away.
#
# Must hold: it acknowledges no write before the other nodes know its setting, and serves later.

scenario: cache becomes async and dies
version: 1
source: orrery hunt --reassign
shows: a node takes the slots of an async node as those of a cache
holds: no write is acknowledged before the others know
seed: 1..3
run: 9s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache}
workload:
  - w: clients 2 retries 0 rate 500/s keys unique only shard c mix set 1 from 2001ms until 2050ms
timeline:
  - 1990ms: partition n3 | n1 for 100ms
  - 2s: restart n3 with replication=async
  - 2050ms: kill n3 restart after 4s
eventually:
  - within 2s of 6s: all slots served
finally:
  - no acknowledged write is lost

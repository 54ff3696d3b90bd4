# A plan moves a slot from a cache to an `async` shard. The move fails, and the cache becomes slow.
#
# Source: a review of the code.
#
# Shows: the cache gives the slot to that target, which serves its old copy.
#
# Must hold: only caches get slots without their keys.

scenario: slow cache follows a plan to async
version: 1
source: a review of the code
shows: the cache gives the slot to that target, which serves its old copy
holds: only caches get slots without their keys
run: 14s
cluster:
  nodes: n1..n5
  slots: {n1: 0..3999, n2: 4000..5999, n3: 6000..7999, n4: 8000..9999, n5: 10000..16383}
  settings: {node-timeout: 5s, heartbeat: 100ms, coordination: raft, appendfsync: always, replication: cache, slow-window: 1s, n2: {replication: async}}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: rebalance slots 3300 to n2 strategy immediate
  - when move reaches paused: hold n2 -> n1 for 3500ms once
  - 2.09s: hold n1 -> n2 for 3400ms
  - 2.1s: admin n1 CLUSTER CANCELSLOTMIGRATIONS
  - 2.2s: expect n1 answers DEL b -> 1
  - 2.3s: latency n1 -> any 30ms for 15s
  - 13s: expect owner of slot 3300 answers GET b -> nil

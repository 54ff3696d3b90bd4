# A cache becomes slow while it moves a slot key by key to an `async` shard.
#
# Source: a review of the code.
#
# Shows: the slot goes to another cache and returns, and the target keeps a key that is deleted meanwhile.
#
# Must hold: the cache keeps its slots until the move has ended.

scenario: slow cache has an open slot to async
version: 1
source: a review of the code
shows: the slot goes to another cache and returns, and the target keeps a key that is deleted meanwhile
holds: the cache keeps its slots until the move has ended
run: 25s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft, n2: {replication: async}}
timeline:
  - 1s: expect n1 answers SET {06S}k old
  - 1.1s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1.2s: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1.3s: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 2s: latency n1 -> any 30ms for 3s
  - 12s: admin n1 DEL {06S}k
  - 12.5s: expect n1 answers GET {06S}k -> ASK
  - 13s: migrate slots 0 from n1 to n2
  - 20s: expect owner of slot 0 answers GET {06S}k -> old
always:
  - at most one node serves writes of a slot

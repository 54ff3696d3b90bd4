# Two members of an lww cache have evicted a key, and one is flushed while it cannot reach the third. The primary
# fetched the key from that member, and moved it to another shard.
#
# Source: a review of the code.
#
# Shows: a member that has evicted keys passes a flush on.
#
# Must hold: the flushed key is gone.

scenario: flush reaches an lww member through a mate
version: 1
source: a review of the code
shows: a member that has evicted keys passes a flush on
holds: the flushed key is gone
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 1s, replication: lww, coordination: raft, appendfsync: always, maxmemory: 10MB, maxmemory-policy: allkeys-lru}
timeline:
  - 1s: expect n1 answers SET b old
  - 5s: admin n1 n3 CONFIG SET maxmemory 1
  - 7s: expect n1 n3 answer GET b -> nil
  - 7s: expect n2 answers GET b -> old
  - 7s: cut n2 <-> n3 for 15s
  - 7.1s: expect n3 answers FLUSHALL
  - 7.2s: admin n1 n3 CONFIG SET maxmemory 10MB
  - 15s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n4
  - 29s: expect n4 answers GET b -> nil

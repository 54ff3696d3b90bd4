# A dead cache gets a slot back from its heir, and starts as `async`.
#
# Source: a review of the code.
#
# Shows: it serves a key that the heir has deleted.
#
# Must hold: it empties the slot, as a cache does.

scenario: former cache gets its slot back
version: 1
source: a review of the code
shows: it serves a key that the heir has deleted
holds: it empties the slot, as a cache does
run: 15s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: raft, appendfsync: always, replication: cache}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: kill n1
  - 6s: expect owner of slot 3300 answers SET b new, DEL b
  - 7s: admin n2 n3 CLUSTER SETSLOT 3300 NODE n1
  - 7050ms: start n1 with replication=async
  - 13s: expect owner of slot 3300 answers GET b -> nil

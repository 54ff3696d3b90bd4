# The source of a move loses power as a cache, and starts as `async`.
#
# Source: a review of the code.
#
# Shows: it moves a key again that a client has deleted at the target.
#
# Must hold: it drops the keys of its open slot.

scenario: former cache has moved keys again
version: 1
source: a review of the code
shows: it moves a key again that a client has deleted at the target
holds: it drops the keys of its open slot
seed: 2
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 500ms, replication: async, n1: {replication: cache}}
timeline:
  - 100ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1600ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK, MIGRATE 10.0.0.2 7000 {06S}d 0 1000 -> OK
  - 1700ms: expect n2 answers ASKING, SET {06S}k new -> OK, ASKING, DEL {06S}d -> 1
  - 1750ms: power off n1
  - 1800ms: start n1 with replication=async
  - 4s: migrate slots 0 from n1 to n2
  - 9s: expect n2 answers GET {06S}k -> new
  - 9s: expect n2 answers GET {06S}d -> nil

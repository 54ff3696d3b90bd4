# Fields of a spread hash move key by key to a shard that owns no slots yet.
#
# Source: written after a failure of the hunt.
#
# Shows: commands on the whole hash went only to shards with slots, and missed these fields.
#
# Must hold: the source makes the node ask the new shard, too.

scenario: spread hash at a new shard
version: 1
source: a failure of the hunt
shows: a shard without slots has the first fields
holds: HLEN counts them, and DEL deletes them
seed: 1
run: 4s

cluster:
  nodes: n1..n4
  spares: n4
  settings: {node-timeout: 1s, hash-slot-by: field}

network:
  default: latency 1ms

timeline:
  - 0s: join n4
  - 100ms: expect n3 answers HSET h {06S}a 1, HSET h {06S}b 1
  - 1s: admin n4 CLUSTER SETSLOT 0 IMPORTING n1
  - 1.1s: admin n1 CLUSTER SETSLOT 0 MIGRATING n4
  - 1.2s: expect n1 answers MIGRATE 10.0.0.4 7000 h 0 1000 -> OK
  - 1.5s: expect n3 answers HLEN h -> 2, DEL h -> 1, HGET h {06S}a -> nil

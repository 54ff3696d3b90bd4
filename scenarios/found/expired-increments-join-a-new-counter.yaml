# A member of lww adds to a counter behind a cut. The other member evicts the counter, and begins it
# anew after its deadline.
#
# Source: a directed trial.
#
# Shows: the rebuild took the deadline away, and the expired increments counted again.
#
# Must hold: the new counter has only its own increment.

scenario: expired increments join a new counter
version: 1
source: a directed trial
shows: the rebuild took the deadline away, and the expired increments counted again
holds: the new counter has only its own increment
seed: 1
run: 45s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 1s, maxmemory: 100MiB, maxmemory-policy: allkeys-lru}
timeline:
  - 2s: expect n1 answers INCRBY c 100, EXPIRE c 10, HINCRBY h f 100, EXPIRE h 10
  - 3s: partition n1 | n2 as cut
  - 4s: expect n2 answers INCRBY c 1000 -> 1100, HINCRBY h f 1000 -> 1100
  - 5s: expect n1 answers SET junk 1, CONFIG SET maxmemory 1
  - 11s: expect n1 answers CONFIG SET maxmemory 100000000
  - 14s: expect n2 answers EXISTS c -> 0
  - 15s: expect n1 answers INCR c -> 1, HINCRBY h f 1 -> 1
  - 20s: heal cut
  - 38s: expect n1 n2 answer LWW CONFLICTS -> empty
  - 39s: expect n1 n2 answer TTL c -> -1
  - 40s: expect n1 n2 answer GET c -> 1, HGET h f -> 1

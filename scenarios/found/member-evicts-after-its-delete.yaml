# An lww member deletes a hash behind a cut, and only later evicts its first key.
#
# Source: a hunt with heavy eviction.
#
# Shows: the delete also takes a concurrent field, as if the member had evicted that.
#
# Must hold: only the note in a write says that its member had evicted keys.

scenario: member evicts after its delete
version: 1
source: a hunt with heavy eviction
shows: the delete also takes a concurrent field, as if the member had evicted that
holds: only the note in a write says that its member had evicted keys
seed: 1
run: 26s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 2s, maxmemory-policy: allkeys-lru}
timeline:
  - 1s: expect n2 answers HSET h old 1, SET other 1
  - 8s: cut n1 <-> n2 for 7s
  - 9s: expect n2 answers HSET h new 1
  - 10s: expect n1 answers DEL h -> 1
  - 11s: admin n1 CONFIG SET maxmemory 1
  - 13s: kill n2 restart after 1s
  - 25s: expect n2 answers HGET h new -> 1

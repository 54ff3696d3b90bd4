# Two members of lww acknowledge a write that they cannot store. The writer evicts it, and all
# restart.
#
# Source: a sweep of fetched-copy-is-not-stored.
#
# Shows: the others have the value before that write again, and the writer has nothing to replace it
# with.
#
# Must hold: they are rebuilt, and the replaced value stays away.

scenario: lww evicted write that a peer lost
version: 1
source: a sweep of fetched-copy-is-not-stored
shows: a member loses a write that another has evicted
holds: the older value does not return
seed: 1
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 1s, replication: lww, maxmemory: 100MiB, maxmemory-policy: allkeys-lru}

# The key b is in shard a, and the key a in shard b, whose writer does not restart.
timeline:
  - 500ms: expect n1 answers SET b old
  - 500ms: expect n3 answers SET a old
  - 5s:    disk full n2 n4 for 500ms
  - 5.05s: expect n1 answers SET b new
  - 5.05s: expect n3 answers SET a new
  - 5.1s:  admin n1 n3 CONFIG SET maxmemory 1
  - 5.2s:  expect n1 answers GET b -> nil
  - 5.2s:  expect n3 answers GET a -> nil
  - 5.3s:  kill n1 n2 n4 restart after 500ms
  - 11s:   expect n1 n2 answer GET b -> nil
  - 11s:   expect n4 answers GET a -> nil

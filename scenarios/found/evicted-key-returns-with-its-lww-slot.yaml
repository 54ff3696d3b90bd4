# An lww primary has evicted a key. Its slot is given to another shard, which deletes the key, and is given back.
#
# Source: a directed trial.
#
# Shows: the other member still had the key, and served it.
#
# Must hold: that member evicts its keys of a slot that has left.

scenario: evicted key returns with its lww slot
version: 1
source: a directed trial
shows: the other member still had the key, and served it
holds: that member evicts its keys of a slot that has left
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, maxmemory: 10MB, maxmemory-policy: allkeys-lru}
timeline:
  - 1s: expect n1 answers SET b old
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 7s: expect n1 answers GET b -> nil
  - 7s: expect n4 answers GET b -> old
  - 8s: admin n1 CLUSTER DELSLOTS 3300
  - 9s: admin n2 CLUSTER ADDSLOTS 3300
  - 13s: expect n2 answers SET b new, DEL b
  - 14s: admin n2 CLUSTER DELSLOTS 3300
  - 15s: admin n1 CLUSTER ADDSLOTS 3300
  - 19s: expect n4 answers GET b -> nil

# A member of an lww cache restarts while a slot of its shard is free, and another shard takes it. The member took its
# old keys for new arrivals, kept them, and served them when the slot came back.
#
# Source: a review of the code.
#
# Shows: keys of a slot that the shard owned last are no arrivals.
#
# Must hold: the deleted key stays deleted.

scenario: lww cache restarts while its slot is free
version: 1
source: a review of the code
shows: keys of a slot that the shard owned last are no arrivals
holds: the deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, replication: lww, coordination: raft, appendfsync: always, maxmemory: 10MB, maxmemory-policy: allkeys-lru}
timeline:
  - 0s: restart n2 with maxmemory-policy=volatile-lru
  - 2s: expect n1 answers SET b old
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 7s: expect n1 answers GET b -> nil
  - 7s: expect n2 answers GET b -> old
  - 8s: admin n1 CLUSTER DELSLOTS 3300
  - 8.5s: kill n2 restart after 3s
  - 9s: admin n3 CLUSTER ADDSLOTS 3300
  - 13s: expect n3 answers SET b new, DEL b
  - 14s: admin n3 CLUSTER DELSLOTS 3300
  - 15s: admin n1 CLUSTER ADDSLOTS 3300
  - 19s: expect n2 answers GET b -> nil

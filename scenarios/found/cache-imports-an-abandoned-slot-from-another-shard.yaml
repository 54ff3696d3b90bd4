# The target of a move between caches is cut off, and is told to import the slot from a third shard. The source
# abandons the move and passes the slot on. The target ignored its request to discard the copies, and a deleted key
# returned with the next move.
#
# Source: the hunt.
#
# Shows: a cache discards its copies although its import has changed its source.
#
# Must hold: the deleted key stays deleted.

scenario: cache imports an abandoned slot from another shard
version: 1
source: the hunt
shows: a cache discards its copies although its import has changed its source
holds: the deleted key stays deleted
run: 20s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: cache, slow-threshold: 0}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n3
  - 2.5s: expect n1 answers MIGRATE 10.0.0.3 7000 b 0 5000 -> OK
  - 3s: isolate n3 for 7s
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 6s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n2
  - 7s: migrate slots 3300 from n1 to n2
  - 8s: expect n2 answers SET b new, DEL b
  - 14s: migrate slots 3300 from n2 to n3
  - 18s: expect n3 answers GET b -> nil

# With `hash-slot-by: field`, a cache returns and gets MIGRATE for a key of a slot that it has lost.
#
# Source: a review of the code.
#
# Shows: the key reaches the target, although the heir has deleted it.
#
# Must hold: the node sends no key of a foreign slot.

scenario: cache migrates keys of a lost slot
version: 1
source: a review of the code
shows: the key reaches the target, although the heir has deleted it
holds: the node sends no key of a foreign slot
run: 25s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft, hash-slot-by: field}
timeline:
  - 1s: expect n1 answers SET {06S}k old
  - 2s: kill n1 restart after 4s
  - 5s: expect owner of slot 0 answers SET {06S}k new, DEL {06S}k
  - 5.9s: cut n1 <-> n2 n3 n5 for 1s
  - 5.95s: admin n4 CLUSTER SETSLOT 0 IMPORTING n1
  - 6.01s: admin n1 CLUSTER SETSLOT 0 MIGRATING n4
  - 6310ms: admin n1 MIGRATE 10.0.0.4 7000 {06S}k 0 300
  - 12s: expect owner of slot 0 answers GET {06S}k -> nil
  - 13s: migrate slots 0 from n1 to n4
  - 20s: expect owner of slot 0 answers GET {06S}k -> nil
always:
  - at most one node serves writes of a slot

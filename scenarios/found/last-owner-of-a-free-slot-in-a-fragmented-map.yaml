# The slots of a ring form about 13,000 runs. In a map of that size the nodes did not store the last owner of a free
# slot. After their restart nobody told an earlier owner that the slot had been elsewhere, so it added the slot with
# its old keys.
#
# Source: a review of the code.
#
# Shows: nodes store the last owner of a free slot also in a map of many runs.
#
# Must hold: a deleted key stays deleted.

scenario: last owner of a free slot in a fragmented map
version: 1
source: a review of the code
shows: nodes store the last owner of a free slot also in a map of many runs
holds: a deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  slots: ring
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n5 answers SET a old
  - 2s: kill n5 restart after 12s
  - 4s: admin n3 CLUSTER SETSLOT 15495 NODE n3
  - 7s: expect n3 answers SET a new, DEL a -> 1
  - 8s: kill n3 restart after 8s
  - 10s: admin n4 CLUSTER DELSLOTS 15495
  - 12s: stop n1 n4 n2 restart after 500ms
  - 18s: admin n5 CLUSTER ADDSLOTS 15495
  - 23s: expect owner of slot 15495 answers GET a -> nil

# An lww shard gives up a slot, and takes it back from a cut-off shard. A member is restored from before that. It saw
# only a newer claim of its own shard, and served the slot beside the other owner.
#
# Source: a review of the code.
#
# Shows: an lww member holds a slot also if it seems never to have left.
#
# Must hold: no member serves the slot while its last owner may.

scenario: restored lww member misses another owner
version: 1
source: a review of the code
shows: an lww member holds a slot also if it seems never to have left
holds: no member serves the slot while its last owner may
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  voters: all
  settings: {node-timeout: 1s, replication: lww, appendfsync: always}
timeline:
  - 1s: kill n2 taking a backup restart after 10ms
  - 3s: admin n1 CLUSTER DELSLOTS 3300
  - 4s: admin n4 CLUSTER ADDSLOTS 3300
  - 6s: expect n4 answers SET b 1 -> OK
  - 7s: isolate n4 for 100s
  - 10s: admin n1 CLUSTER SETSLOT 3300 NODE n1
  - 12s: cut n2 <-> n1 for 100s
  - 13s: kill n2 restoring the backup restart after 10ms
  - 20s: expect n4 answers SET b 2 -> OK
  - 20s: expect n1 answers SET b 3 -> TRYAGAIN
  - 20s: expect n2 answers SET b 3 -> MOVED
  - 20s: expect n3 answers SET b 3 -> TRYAGAIN

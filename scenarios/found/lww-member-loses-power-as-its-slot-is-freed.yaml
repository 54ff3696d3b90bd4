# An lww member loses power before it has stored that its shard gave up a slot. The shard adds the slot again while
# another one is cut off. The member saw only a newer claim of its own shard, and served the slot.
#
# Source: a review of the code.
#
# Shows: an lww member holds a slot also if it seems never to have left.
#
# Must hold: no member serves the slot while another shard may.

scenario: lww member loses power as its slot is freed
version: 1
source: a review of the code
shows: an lww member holds a slot also if it seems never to have left
holds: no member serves the slot while another shard may
seed: 1
run: 22s
cluster:
  nodes: n1..n7
  spares: n7
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  voters: all
  settings: {node-timeout: 1s, replication: lww, appendfsync: always}
timeline:
  - 2s: admin n1 CLUSTER DELSLOTS 3300
  - 3s: isolate n6 for 100s
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 19s: expect n1 answers SET b 1 -> TRYAGAIN
  - 20s: expect n2 answers SET b 1 -> TRYAGAIN
  - 2003ms: power off n2 restart after 6s

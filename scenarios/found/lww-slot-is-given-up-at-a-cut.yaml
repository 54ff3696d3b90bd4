# A primary of lww gives a slot up before it has noticed that a member is cut off, and another shard
# adds it.
#
# Source: the hunt.
#
# Shows: that member and the other shard both served the slot.
#
# Must hold: the other shard waits until the member has heard of the change.

scenario: lww slot is given up at a cut
version: 1
source: the hunt
shows: a member misses DELSLOTS
holds: the new owner waits for it
seed: 1..200
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: lww}

network:
  default: latency 15ms

timeline:
  - 1s: admin n1 CLUSTER DELSLOTS 3300
  - 1.035s: isolate n2 for 6s
  - 3s: admin n3 CLUSTER ADDSLOTS 3300
  - 9s: expect n3 answers SET {b}k v -> OK

always:
  - at most one node serves writes of a slot

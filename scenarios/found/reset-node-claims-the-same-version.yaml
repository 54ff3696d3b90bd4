# A reset node gets a slot by hand, with the version of its owner's claim, and then meets the owner.
# The owner is reset first, so that its shard has a random id, too.
# The pause of n4 makes the reset node hold the slot back; otherwise it serves as a cluster of its own.
#
# Source: a review of the code.
#
# Shows: the smaller id wins the tie, and the owner drops its keys.
#
# Must hold: the owner keeps the slot.

scenario: reset node claims the same version
version: 1
source: a review of the code
shows: the smaller id wins the tie, and the owner drops its keys
holds: the owner keeps the slot
seed: 3..7
run: 11s
cluster:
  nodes: n1..n4
  shards: {a: n1, c: n3}
  spares: n2 n4
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 0s: join n2
  - 0.2s: expect n2 answers CLUSTER RESET SOFT
  - 0.3s: meet n2 via n3
  - 1.5s: admin n1 CLUSTER DELSLOTSRANGE 0 8191
  - 2s: admin n2 CLUSTER ADDSLOTSRANGE 0 8191
  - 3s: expect n2 answers SET b old
  - 4s: forget n1 on n2
  - 5s: partition n1 n4 | n2 n3 for 2s
  - 5s: expect n1 answers CLUSTER RESET SOFT
  - 5.1s: join n4
  - 5.2s: meet n4 via n1
  - 5.9s: pause n4 for 2s
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 7.1s: meet n1 via n2
  - 10s: expect n2 answers GET b -> old

# Three of five voters of a cache share out the slots of the other two. One of the three restarts before
# it has stored that, and gives the two a new lease. Its successor then returns to the heirs.
#
# Source: the hunt, shrunk.
#
# Shows: the two had lost their votes with their slots. So the heirs were a majority without the
# voter that knew of the lease, and served beside the old owners.
#
# Must hold: for a node timeout after a removal, heirs need half of the earlier number of voters.

scenario: heirs outvote the voter of a lease
version: 1
source: the hunt, shrunk
shows: heirs that were a majority without the voter that knew of the old owners' lease
holds: for a node timeout after a removal, heirs need half of the earlier number of voters
seed: 108
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 500ms, replication: cache}

timeline:
  - 0s: failover n2
  - 1.5s: partition n1 n5 n6 | n2..n4 for 1.5s
  - 1.5s: disk slow n2 sync 30s for 1.5s
  - 3s: power off n2 restart after 0s
  - 3s: partition n1 n2 n5 n6 | n3 n4 for 230ms
  - 3200ms: admin n4 CLUSTER BUMPEPOCH
  - 3200ms: failover n1
  - 3230ms: partition n1 n3 n4 | n2 n5 n6 for 1s

always:
  - at most one node serves writes of a slot

eventually:
  - at 7.5s: all slots served

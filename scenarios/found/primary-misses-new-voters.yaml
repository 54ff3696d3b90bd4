# A primary is cut off while two shards get their first slots, and so a vote. Then the cluster
# splits, and its replica takes over on the larger side. The primary returns to the other side,
# where it gets answers to its probes before it gets the news.
#
# Source: a review of the rules for changes of voters.
#
# Shows: a primary counted three voters instead of five, and served with the lease of one of them.
#
# Must hold: a lease counts only if its voter knows the same voters.

scenario: primary misses new voters
version: 1
source: a review of the rules for changes of voters
shows: a primary counted three voters instead of five, and served with the lease of one of them
holds: a lease counts only if its voter knows the same voters
seed: 1..20
run: 7s

cluster:
  nodes: n1..n5 n8 n9
  shards: {a: n1 n2, b: n3, c: n4 n5}
  spares: n8 n9
  settings: {node-timeout: 300ms, process-grace: 100ms}

timeline:
  - 0s: admin n2 CONFIG SET cluster-replica-no-failover yes
  - 100ms: isolate n1 for 4.1s
  - 200ms: join n8
  - 200ms: join n9
  - 1s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 8000 8000 NODE n8
  - 1.5s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 8001 8001 NODE n9
  - 3s: partition n2 n3 n8 n9 | n1 n4 n5 for 2s
  - 3.5s: failover n2 force
  - 4.1s: drop any -> n1 update 100% for 900ms

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - at 7s: all slots served

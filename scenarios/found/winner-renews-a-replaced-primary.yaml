# A replica is elected, and a second partition at once hides it from its old primary. Another
# replica is elected on that side.
#
# Source: the hunt.
#
# Shows: the second winner did not know its predecessor's vote, and gave the old primary a lease.
# Both primaries served.
#
# Must hold: one node serves a slot at a time.

scenario: winner renews a replaced primary
version: 1
source: the hunt
shows: a winner inherits a vote without its memory
holds: it gives no lease to a primary that may have a successor
seed: 5001382..5001581
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    slow-return: 3s
    min-replicas-to-write: 1
    lww-compare-every: 3s
    maxmemory-policy: volatile-lru
workload:
  - mixed: clients 1 rate 10/s keys uniform 20 only slots 2..65
timeline:
  - 1.71s:        drain n1 strategy gradual keys 200/s p99 0s retries 2
  - 3.88s:        partition n1 n5 | n3
  - 4.331621612s: partition n1 n4 n6 | n2 n3 n5
always:
  - at most one node serves writes of a slot

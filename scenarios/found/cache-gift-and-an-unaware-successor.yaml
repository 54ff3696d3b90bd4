# The heir of a cache gives slots back behind a cut, while its replica is elected.
#
# Source: orrery hunt.
#
# Shows: n5 gets its slots back from n1 when both are cut off, and n2 is elected without that news.
# After the cut, a voter that had granted n2 a lease agreed that n5 owns the slots, and both served
# them.
#
# Must hold: a voter agrees with no heir before a successor that it has granted a lease knows of the
# loss.

scenario: cache gift and an unaware successor
version: 1
source: orrery hunt
shows: two servers of a slot that a cache gave back behind a cut
holds: a voter waits until the successor knows of the loss
seed: 1..6
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: cache
    voters: all
    slow-window: 2s
    slow-return: 3s

workload:
  - old: clients 1 rate 1/s keys unique preload 8 only slots 2..5 mix get 1
  - kv:  clients 2 rate 15/s keys uniform 10 only slots 2..2 mix counters 2 hashes 1

timeline:
  - 1s: isolate n5 for 2s
  - 4s: isolate n5 n1 for 800ms

always:
  - at most one node serves writes of a slot

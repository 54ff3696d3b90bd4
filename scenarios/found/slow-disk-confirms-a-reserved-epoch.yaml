# One of three voters is cut off with a replica, and another has a slow disk. The third, which is the
# primary of that replica, gets CLUSTER BUMPEPOCH. The second restarts beside the first, and they
# elect the replica.
#
# Source: a search with random faults.
#
# Shows: the primary repeated its probe, and a repeated probe lacks the field that asks the voter to
# store the epoch first. The primary claimed the epoch, and the replica won the same.
#
# Must hold: a primary claims a reserved epoch only when a majority has stored it. It serves while it
# waits.

scenario: slow disk confirms a reserved epoch
version: 1
source: a search with random faults
shows: the primary claimed an epoch that no other voter had stored, and its replica won the same
holds: a primary claims a reserved epoch only when a majority has stored it, and serves while it waits
seed: 1..20
run: 14s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s}

timeline:
  - 1s: partition n1 n2 | n3 n4 for 1s
  - 1s: disk slow n2 sync 3s for 1.05s
  - 1.1s: admin n1 CLUSTER BUMPEPOCH
  - 2s: partition n1 | n2 n3 n4 for 8s
  - 2s: power off n2 restart after 100ms

workload:
  - w: clients 1 attached to n1 rate 20/s keys uniform 20 only slots 100..100 from 1.2s until 1.9s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - at 1.2s: all requests succeed for 600ms

# A cache node returns, and one of its two heirs is cut off.
#
# Source: the hunt, shrunk.
#
# Shows: the node gets some slots back, and does not know that it has lost the others.
#
# Must hold: the voter withholds the heir's accord until the node knows of its loss.

scenario: cache gets part of its slots back
version: 1
source: the hunt, shrunk
shows: a cache node that knows of one heir only
holds: one node serves each slot
seed: 2628991
run: 7s

cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, replication: cache}

workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 10923..10926 mix get 1 until 7.397s

timeline:
  - 0s:     migrate slots 10923..10923 from n5 to n3 for 1.04s
  - 0s:     hold n3 <-> n1 for 0s
  - 1.196s: power off n3 tearing restart after 3.804s
  - 1s:     isolate n5 for 0s
  - 2.256s: kill shard b restart after 338ms
  - 2s:     stop n5 gracefully restart after 1s
  - 0s:     meet n4 via n1 n2 n3 n5
  - 2.544s: power off n5 tearing restart after 0s
  - 2.864s: stop n2 gracefully restart after 798ms
  - 3s:     isolate n5 n2 for 1.209s
  - 3.368s: tear n4 next any write at byte 3 restart after 1.115s
  - 5s:     hold n4 <-> n1 n2 n3 n4 for 0s
  - 4.066s: restart n5
  - 4.193s: stop n5 gracefully restart after 1.727s
  - 4.329s: isolate n5 n5 for 1.497s
  - 4.566s: power off shard b tearing at byte seed restart after 1.057s
  - 4.953s: isolate n4 n5 for 1.385s
  - 5.21s:  meet n4 via n1 n2 n3 n5

always:
  - at most one node serves writes of a slot

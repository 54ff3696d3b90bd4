# A primary takes an epoch behind a cut, and its replica is elected in the same one.
#
# Source: the hunt, shrunk.
#
# Shows: the old primary returns when its successor is cut off. The two never heard of each other,
# so both served in one epoch, and two histories had the same version.
#
# Must hold: the voters tell of the twin, and the old primary takes a new epoch before it serves.
#
# With `coordination: raft` the result differs: n1 gets no new epoch behind the cut. It returns as a
# replica that has never followed n2, so it does not take over, and the shard waits for n2.

scenario: twins that never meet
version: 1
source: the hunt, shrunk
shows: two primaries serve one after the other in the same epoch
holds: each history has its own epoch
seed: 1..200
run: 14s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, voters: all}

workload:
  - kv: clients 2  attached to n1  rate 50/s  keys unique  only shard a  mix set 1  timeout 300ms  until 2s

timeline:
  - 1s:    isolate n1 with its clients  for 5s
  - 1.3s:  bump-epoch n1
  - 5.9s:  isolate n2                   for 5s  as second

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 4s of second: n1 is primary of shard a
  - within 4s of second +1s: slots of shard a served
  - within 7s of second: n2 is a replica of n1

finally:
  - replicas converge

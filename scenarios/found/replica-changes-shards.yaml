# An operator gives a replica to another shard, and its process dies in the next moment.
#
# With `coordination: raft` the result differs: n4 is killed before it has applied its entry, and
# the operator gets no answer. It returns in its old shard.
scenario: a replica changes shards
version: 1
source: random faults; Redis manual, CLUSTER REPLICATE
shows: it comes back with the data of its old shard, says that it has more than its new primary,
  takes over, and all that the shard had is gone
holds: the data of one shard are nothing in another

seed: 1..200
run: 45s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 5s}

workload:
  - much: clients 10  rate 200/s  keys unique  only shard a  mix set 5 get 5  timeout 1s  until 40s
  - little: clients 10  rate 20/s  keys unique  only shard b  mix set 5 get 5  timeout 1s  until 40s

timeline:
  - 20s:       admin n4 CLUSTER REPLICATE n2
  - 20.0005s:  kill n4  restart after 1s
  - 25s:       admin n6 CLUSTER REPLICATE n1

settle:
  at: 30s

always:
  - at most one node serves writes of a slot

eventually:
  - within 2s of settle: n4 is a replica of n2
  - within 2s of settle: n6 is a replica of n1
  - within 2s of settle: all views agree

finally:
  - no acknowledged write is lost
  - no promotion
  - replicas converge

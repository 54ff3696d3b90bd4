# A cache node returns with a late claim to a slot whose present owner is cut off.
#
# Source: the hunt, shrunk.
#
# Shows: that owner still has a lease.
#
# Must hold: the voter withholds the accord until this lease has ended.

scenario: cache takes a slot from a cut off owner
version: 1
source: the hunt, shrunk
shows: a late claim in a cache
holds: one node serves each slot
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: cache
    process-grace: 0s
    replica-validity: 2s
    rank-delay: 0ms

timeline:
  - 1s:    admin n2 CLUSTER DELSLOTS 5462
  - 1s:    admin n2 CLUSTER ADDSLOTS 5462
  - 1.01s: pause shard b for 2.59s
  - 2s:    rebalance slots 5461..7461 to n3 strategy immediate
  - 3.3s:  isolate n3

always:
  - at most one node serves writes of a slot

# A cache without the extensions of the bus outlives a shard that runs lww.
#
# Source: orrery hunt --reassign.
#
# Shows: it cannot know that setting, and takes the slots unasked.
#
# Must hold: at most one node serves writes of a slot.
#
# With `coordination: raft` the result differs: a node without the extensions does not start.

scenario: cache without extensions beside lww
version: 1
source: orrery hunt --reassign
shows: it cannot know that setting, and takes the slots unasked
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: cache
    voters: all
    slow-window: 500ms
    lww-clock-ahead: 100ms
    n1: {bus-extensions: no}
timeline:
  - 0s:   restart shard b with replication=lww active-replica=no
  - 1.3s: isolate shard b
always:
  - at most one node serves writes of a slot

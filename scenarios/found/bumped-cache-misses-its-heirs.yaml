# A cache node takes a new epoch behind a cut, and the others inherit its slots.
#
# Source: the hunt, shrunk.
#
# Shows: the new epoch drops the lease before it ends.
#
# Must hold: the node notices that the lease has lapsed, and compares its slots with the voters.

scenario: bumped cache misses its heirs
version: 1
source: the hunt, shrunk
shows: a lease that is dropped early and then lapses
holds: one node serves each slot
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: cache
    active-replica: yes
    require-full-coverage: yes
    heartbeat: 50ms
    slow-return: 3s
    backlog-size: 2KiB

timeline:
  - 1s:   isolate n1 for 1.9s
  - 1.7s: admin n1 CLUSTER BUMPEPOCH
  - 1.7s: drop any -> n1 update 100% for 1.3s

always:
  - at most one node serves writes of a slot

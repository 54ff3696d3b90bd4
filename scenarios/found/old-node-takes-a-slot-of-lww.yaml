# A shard is set to lww beside a primary that behaves as release 0.1.0, and is then cut off.
#
# Source: orrery hunt --reassign.
#
# Shows: the old node takes a slot and serves it, while the lww shard accepts writes to it.
#
# Must hold: the shard stays async until the upgrade, also if the old node is down at its restart.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: old node takes a slot of lww
version: 1
source: orrery hunt --reassign
shows: the old node serves a slot to which a cut-off lww shard accepts writes
holds: the shard stays async until the upgrade
seed: 1..2
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings:
    node-timeout: 500ms
    n1: {bus-extensions: no}
timeline:
  - 0.5s: kill n1 restart after 2s
  - 1s: restart n3 with replication=lww
  - 4s: isolate n3 for 3s
  - 5.5s: admin n1 CLUSTER SETSLOT 12288 NODE n1
  - 9s: restart n1 with bus-extensions=yes
always:
  - at most one node serves writes of a slot
finally:
  - replication of shard c is lww

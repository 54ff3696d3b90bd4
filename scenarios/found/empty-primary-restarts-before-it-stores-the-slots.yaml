# A primary without slots restarts before it has stored the slots of the only voter, and no longer hears
# that node. It is told to take a slot.
#
# Source: orrery hunt --owners.
#
# Shows: it takes itself for the voter that it has counted, and the slot for a free one.
#
# Must hold: at most one owner per slot and version.

scenario: empty primary restarts before it stores the slots
version: 1
source: orrery hunt --owners
shows: it takes itself for the voter that it has counted, and the slot for a free one
holds: at most one owner per slot and version
seed: 1
run: 10s
cluster:
  nodes: n1..n2
  shards: 2 x 1 primary
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, forget: 100ms}
  slots: {a: 0..8191 8192..16383}
network:
  default: latency normal 5ms 1ms
timeline:
  - 0s: cut n1 -> n2
  - 0s: restart n2
  - 1s: admin n2 CLUSTER SETSLOT 4 NODE n2
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

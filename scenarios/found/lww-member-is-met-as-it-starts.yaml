# A forgotten `lww` member starts after its shard has changed to `async`, and an operator admits it at once. The
# answer of another shard ended its wait, so it served until its primary had told it of the change.
#
# Source: orrery hunt.
#
# Shows: a member waits for a member of its own shard after a start.
#
# Must hold: no member serves beside the primary.

scenario: lww member is met as it starts
version: 1
source: orrery hunt
shows: a member waits for a member of its own shard after a start
holds: no member serves beside the primary
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings: {node-timeout: 500ms, replication: lww, voters: all}
network:
  default: latency 5ms
timeline:
  - 2s: kill n3 restart after 3s
  - 2.6s: forget n3 on n1 n2 n4 n5 n6
  - 3.5s: restart n1 n2 n4 n5 n6 with replication=async
  - 5s: hold n1 n2 -> n3 for 50ms
  - 5s: meet n3 via n1 n2 n4 n5 n6
always:
  - no lww member serves beside an async primary

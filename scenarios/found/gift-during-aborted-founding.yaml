# A primary is asked for a slot while it tries to found the log.
#
# Source: a sweep of the moments of faults.
#
# Shows: it gave the slot away without telling its replica, once the attempt was aborted. The late
# gift took the slot from its successor.
#
# Must hold: the precautions of epoch-vote last until the log exists.

scenario: gift during aborted founding
version: 1
source: a sweep of the moments of faults
shows: a late gift takes a slot with its keys
holds: the successor keeps the slot
seed: 1
run: 11s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, appendfsync: always}
network:
  default: latency normal 5ms 2ms
workload:
  - hot: clients 2 rate 30/s keys uniform 30 only slots 0..0 mix set 3 get 3 del 1 timeout 500ms from 4500ms
timeline:
  - 0s: restart n1 n2 n3 n4 n5 with coordination=raft
  - 2500ms: migrate slots 1..1 from n1 to n3
  - 3000ms: hold n1 -> n3 for 4s
  - 3000ms: cut n1 -> n2 n4 n5 n6 for 4s
  - 3050ms: restart n6 with coordination=raft
  - 3100ms: admin n3 CLUSTER SETSLOT 0 NODE n3
  - 3300ms: admin n3 CLUSTER SETSLOT 0 STABLE
  - 6600ms: kill n2 restart after 500ms
always:
  - the data model explains every answer and the final data

# A primary begins lww and is cut off, and a tool opens a slot at its successor just after the election.
#
# Source: the hunt, rewritten.
#
# Shows: The successor has agreed to the change, and waits for the cluster before it completes it. An open
# slot must not release it from that agreement: the old primary runs on as a member of lww.
#
# Must hold: The successor completes the change, and no slot moves key by key.

scenario: slot is opened before a successor begins lww
version: 1
source: the hunt, rewritten
shows: SETSLOT reaches a successor that has yet to complete the change to lww
holds: the successor completes the change, and one shard serves each slot
run: 8s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all, coordination: raft}

network:
  default: latency 20ms

disk:
  default: sync 5ms

workload:
  - web: clients 2 rate 20/s keys uniform 20 only slots 0..3

timeline:
  - 1140ms: cut n1 -> n2..n5 for 3s
  - 1s: admin shard a CONFIG SET active-replica yes
  - when n2 traces promoted +0ms: admin n2 CLUSTER SETSLOT 0 MIGRATING n4 once
  - when n2 traces promoted +0ms: migrate slots 0..3 from n2 to n4 once
  - when n3 traces promoted +0ms: admin n3 CLUSTER SETSLOT 0 MIGRATING n4 once
  - when n3 traces promoted +0ms: migrate slots 0..3 from n3 to n4 once

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

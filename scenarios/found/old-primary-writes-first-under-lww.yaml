# A primary begins lww behind a cut and writes a key, before its successor completes the change.
#
# Source: a random search.
#
# Shows: The successor lacks the last async write to that key until the old primary returns.
#
# Must hold: The model accepts that, as after any failover.

scenario: old primary writes first under lww
version: 1
source: a random search
shows: a successor lacks the async write on which the old primary has built under lww
holds: the model accepts the missing write
seed: 12674
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft}

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 1ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 1 del 1 get 2 until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1026ms: cut n1 -> n2..n5 for 3000ms
  - when n2 traces promoted +10ms: admin shard a CONFIG SET active-replica no once
  - when n3 traces promoted +10ms: admin shard a CONFIG SET active-replica no once
  - when n2 traces promoted +10ms: failover n1 once
  - when n3 traces promoted +10ms: failover n1 once
  - when n2 traces promoted +5ms: admin n2 CLUSTER SETSLOT 0 MIGRATING n4 once
  - when n3 traces promoted +5ms: admin n3 CLUSTER SETSLOT 0 MIGRATING n4 once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

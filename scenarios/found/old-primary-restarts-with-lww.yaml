# A primary begins lww behind a cut and restarts, while its successor completes the change.
#
# Source: a random search.
#
# Shows: The other members lack its last async delete until the cut ends.
#
# Must hold: The model accepts that, as after any failover.

scenario: old primary restarts with lww
version: 1
source: a random search
shows: a restarted old primary has an async delete that its successor lacks
holds: the model accepts the missing delete
seed: 10022
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all, coordination: raft}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 1ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 1 del 1 get 2 until 7s

timeline:
  - 1000ms: admin any CONFIG SET active-replica yes
  - 1124ms: power off n1 restart after 900ms
  - 1105ms: cut n1 -> n2 n3 for 3000ms
  - when n2 traces promoted +20ms: cut n2 -> n4 n5 for 1s once
  - when n3 traces promoted +20ms: cut n3 -> n4 n5 for 1s once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

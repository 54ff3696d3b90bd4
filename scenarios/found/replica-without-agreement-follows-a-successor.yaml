# One replica agrees to the change to lww, is elected and completes it. The other one is elected next.
#
# Source: a random search.
#
# Shows: The second replica has heard neither the proposal nor the first successor.
#
# Must hold: It learns of the change from the Raft log, and takes no async write.

scenario: replica without agreement follows a successor
version: 1
source: a random search
shows: a replica that has missed the change to lww is elected
holds: it completes the change before it serves
seed: 1
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all, coordination: raft}

network:
  default: latency 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1050ms: cut n1 -> n3 for 4s
  - 1120ms: power off n1 restart after 4s
  - when n2 traces promoted +0ms: cut n2 -> n3 for 3s once
  - when n2 traces promoted +300ms: power off n2 restart after 3s once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

# A replica that has missed the change to lww is elected, and loses power at once.
#
# Source: a random search.
#
# Shows: The successor has stored no agreement to the change.
#
# Must hold: It learns of the change from the Raft log after its start, and takes no async write.

scenario: successor restarts before lww
version: 1
source: a random search
shows: a successor that has missed the change to lww restarts
holds: it completes the change before it serves
seed: 20344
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
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1094ms: pause n2 for 1s
  - 1110ms: cut n1 -> n2..n5 for 3000ms
  - 1128ms: cut n1 <-> n3 for 4000ms
  - when n2 traces promoted +0ms: cut n2 -> n3 for 3000ms once
  - when n3 traces promoted +0ms: cut n3 -> n2 for 1000ms once
  - when n2 traces promoted +300ms: isolate n2 for 1500ms once
  - when n3 traces promoted +300ms: isolate n3 for 1500ms once
  - when n2 traces promoted +1ms: power off n2 restart after 20ms once
  - when n3 traces promoted +1ms: power off n3 restart after 20ms once
  - when n2 traces promoted +1ms: rebalance slots 0..3 to n4 strategy immediate once
  - when n3 traces promoted +1ms: rebalance slots 0..3 to n4 strategy immediate once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

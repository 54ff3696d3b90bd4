# A primary proposes lww and loses power. Both successors complete the change, and are cut off at once.
#
# Source: a random search.
#
# Shows: The old primary has heard of no successor, and keeps its shard with a higher epoch.
#
# Must hold: It has stored its proposal, and completes the change before it serves.

scenario: proposer outbids its successors
version: 1
source: a random search
shows: a primary that has proposed lww outbids successors that have begun it
holds: it completes the change before it serves
seed: 18328
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all, coordination: epoch-vote}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 1 del 1 get 2 until 7s

timeline:
  - 1000ms: admin any CONFIG SET active-replica yes
  - 1177ms: power off n1 restart after 20ms
  - 1161ms: isolate n1 for 1500ms
  - when n2 traces promoted +20ms: isolate n2 for 1500ms once
  - when n3 traces promoted +20ms: isolate n3 for 1500ms once
  - when n2 traces promoted +0ms: isolate n2 for 1s once
  - when n3 traces promoted +0ms: isolate n3 for 1s once
  - when n2 traces promoted +1ms: power off n2 restart after 20ms once
  - when n3 traces promoted +1ms: power off n3 restart after 20ms once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

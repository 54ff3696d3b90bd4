# A primary begins lww and fails, and both successors lose power just after their elections.
#
# Source: a random search.
#
# Shows: Each successor has begun a new epoch, without a write in it. That must not end its agreement to
# the change, because the old primary returns as a member of lww.
#
# Must hold: The shard takes no async write after the change.

scenario: two successors fail before lww begins
version: 1
source: a random search
shows: two successors restart before they complete the change to lww
holds: they keep their agreement to the change
seed: 1243
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft}

network:
  default: latency normal 20ms 1ms

disk:
  default: sync exp 5ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s
  - b: clients 1 rate 20/s keys uniform 20 preload 20 only slots 9000..9003 mix set 1 del 1 get 2 until 7s

timeline:
  - 1000ms: admin any CONFIG SET active-replica yes
  - 1144ms: power off n1 restart after 3000ms
  - when n2 traces promoted +1ms: admin n2 CLUSTER SETSLOT 9000 IMPORTING n4 once
  - when n3 traces promoted +1ms: admin n3 CLUSTER SETSLOT 9000 IMPORTING n4 once
  - when n2 traces promoted +1ms: power off n2 restart after 900ms once
  - when n3 traces promoted +1ms: power off n3 restart after 900ms once

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

finally:
  - no file was refused

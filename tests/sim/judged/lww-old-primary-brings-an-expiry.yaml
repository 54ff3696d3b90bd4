# A successor completes the change to lww while the old primary is down with its last writes.
#
# Source: the hunt, shrunk.
#
# Shows: the old primary returns two seconds later, and its expiry merges.
#
# Must hold: the data model accepts this.

scenario: lww old primary brings an expiry
version: 1
source: the hunt, shrunk
shows: a late expiry from before lww
holds: the model explains every answer
seed: 906981
run: 28s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8
  shards: {a: n1 n2 n3, b: n4 n5, c: n6 n7 n8}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    voters: all
    slow-window: 500ms
    replica-ack: 100ms
    coordination: raft

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 2ms torn 100%

workload:
  - old:    clients 1 rate 2/s keys uniform 100 preload 100 only slots 5463..5526 mix get 1 value 20kB until 32.715s
  - mixed:  clients 2 rate 60/s keys uniform 6 only slots 5463..5526 mix hashes 2 expiries 1 timeout 1s retries 0 until 32.715s
  - warmed: clients 4 attached to n1 n2 n3 n4 n5 n6 n7 n8 rate 10/s keys uniform 6 mix strings 1 hashes 1 renames 1 transactions 1 timeout 1s until 32.715s
  - hot:    clients 2 rate 60/s keys uniform 10 preload 10 only slots 5463..5463 mix set 1 get 1 del 1 timeout 300ms until 32.715s

timeline:
  - 2.866s:  admin n4 CONFIG SET active-replica yes
  - 4.491s:  kill n4 restart after 4.726s
  - 7.489s:  cut n5 <-> n1 n2 n3 n6 n7 n8 for 5.44s
  - 10.587s: warm warmed at 1000/s
  - 12.889s: stop n4 restart after 3.876s
  - 14.194s: cut n5 <-> n1 n2 n3 n6 n7 n8 for 2.19s
  - 16.246s: warm warmed at 100/s and roll back
  - 16.311s: admin n1 n2 n3 n4 n5 n6 n7 n8 CONFIG SET active-replica no
  - 16.384s: hold n5 -> n5 for 24ms
  - 16.387s: isolate n5 for 5.593s
  - 16.414s: warm warmed with 5 keys at 100/s and roll back
  - 23.545s: cut n5 <-> n4 for 1.127s
  - 23.601s: admin n1 n2 n3 n4 n5 n6 n7 n8 CONFIG SET active-replica yes
  - 24.647s: kill n5 restart after 2.323s

always:
  - the data model explains every answer and the final data

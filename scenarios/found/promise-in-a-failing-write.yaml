# An lww primary changes to async just as its disk is full.
#
# Source: a sweep of the moments of faults.
#
# Shows: with `appendfsync: always` it did not wait for the write that held its promise. After a
# restart it accepted a write under lww, which the shard dropped.
#
# Must hold: the change waits until the promise is on disk.

scenario: promise in a failing write
version: 1
source: a sweep of the moments of faults
shows: an acknowledged write is lost
holds: the primary stays with lww
seed: 19
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, voters: all}
workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 8192..8195 timeout 200ms mix counters 2 hashes 1
timeline:
  - 0s:     restart n3
  - 0s:     admin n3 n4 CONFIG SET active-replica yes
  - 2s:     power off n1 restart after 4.44s
  - 4.7s:   disk full n3 for 1.562s
  - 4.744s: admin n3 n4 CONFIG SET active-replica no
  - 5s:     isolate n3 for 1.8s
  - 5s:     stop n3 gracefully restart after 1.47s
  - 5s:     drop any -> n3 control 100% for 2.89s
  - 6.9s:   disk full n1
  - 7s:     admin n3 CONFIG SET active-replica yes
  - 7.7s:   isolate n4 n3 for 1.3s
always:
  - the data model explains every answer and the final data

# A node stores an expired value again after two changes of replication and a restart
#
# Source: the hunt, shrunk.
#
# Shows: the value expires under lww, which logs no removal. The restart reads it from the log.
#
# Must hold: no client sees it, and the model does not take it for a deleted key that returns.

scenario: lww expired value after a restart
version: 1
source: the hunt, shrunk
shows: an expired value is read from the log again
holds: no client sees it
seed: 2472561
run: 20s

cluster:
  nodes: n3 n6 n7
  shards: {b: n3, d: n6 n7}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    read-level: all

workload:
  - kv: clients 2 retries 0 rate 15/s keys uniform 4 only slots 12290..12290 timeout 200ms mix strings 2 counters 1 hashes 1 expiries 2 until 26.1s

timeline:
  - 5.4s:  admin n6 n7 CONFIG SET active-replica yes
  - 10s:   failover n7
  - 10s:   cut n3 <-> n6 n7 for 2s
  - 10.8s: admin n6 n7 CONFIG SET active-replica no
  - 11s:   restart n6 n7
  - 12s:   admin n6 n7 CONFIG SET active-replica yes
  - 13.3s: cut n3 -> n6 n7
  - 13.4s: restart n6 n7

always:
  - the data model explains every answer and the final data

# A change to lww is proposed and taken back. Later the proposer is elected while its mates are down.
#
# Source: a directed trial.
#
# Shows: A proposer is bound to complete the change while a mate may have done so.
#
# Must hold: All mates have confirmed the withdrawal, so the proposer serves under async at once.

scenario: withdrawn proposal of lww binds nobody
version: 1
source: a directed trial
shows: a former proposer of lww is elected again
holds: it serves under async at once
run: 9s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2 n3, b: n4..n7}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all}

network:
  default: latency 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1085ms: isolate n3 for 300ms
  - 1200ms: admin shard a CONFIG SET active-replica no
  - 3s: failover n2
  - 5s: kill n2
  - 5s: kill n3 restart after 3s
  - 6500ms: expect all slots served
  - 6500ms: expect replication of shard a is async

always:
  - the data model explains every answer and the final data

finally:
  - replication of shard a is async
  - all slots served

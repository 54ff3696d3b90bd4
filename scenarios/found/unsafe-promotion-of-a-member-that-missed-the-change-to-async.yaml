# A shard changes from `lww` to `async` while one member is cut off. The primary stops, and `unsafe-promotion` lets that
# member take over with its earlier era.
#
# Source: the hunt.
#
# Shows: the model treats this as a forced failover.
#
# Must hold: the ledger lists every lost write.

scenario: unsafe promotion of a member that missed the change to async
version: 1
source: the hunt
shows: the model treats this as a forced failover
holds: the ledger lists every lost write
seed: 95
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    unsafe-promotion: yes
    slow-window: 500ms
    slow-return: 1s
    replica-validity: 1s
    forget: 2s
    backlog-size: 16KiB
disk:
  default: sync exp 10ms
workload:
  - kv: clients 2 rate 30/s keys uniform 100 only slots 5461..5524 mix set 1 get 1 incr 2
timeline:
  - 10s:   restart n1..n3 with replication=lww
  - 12.8s: restart n1..n4 with replication=async
  - 12.9s: cut n2 <-> shard b
  - 13.9s: stop n2
  - 16s: heal all
  - 17s: start n2
always:
  - the data model explains every answer and the final data
finally:
  - every lost write is in the ledger
  - replicas converge

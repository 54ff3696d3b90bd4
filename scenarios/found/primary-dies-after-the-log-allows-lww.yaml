# Under raft, a primary dies after it has asked the log for the change to lww, and before it has proposed
# it to its replica.
#
# Source: a directed search.
#
# Shows: The successor completes the change. The old primary returns, and does not know that it took
# part.
#
# Must hold: The successor has all writes, so no ledger lists any.

scenario: primary dies after the log allows lww
version: 1
source: a directed search
shows: a primary returns after its successor has changed to lww
holds: it lists no write as lost
seed: 1
run: 7s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3..n5}
  settings: {node-timeout: 500ms, coordination: raft, appendfsync: always}

network:
  default: latency normal 20ms 1ms

workload:
  - a: clients 1 rate 100/s keys uniform 20 only slots 0..3 mix set 1 until 500ms

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1060ms: kill n1 restart after 3s
  - 3s: drop any -> n1 control 100% for 1500ms

finally:
  - replication of shard a is lww
  - ledger lists exactly 0 writes

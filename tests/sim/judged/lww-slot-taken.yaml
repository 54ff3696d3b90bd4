# Another shard takes a slot without its keys. The first owner's deletes of them are a loss.
scenario: lww-slot-taken
version: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms, replication: lww}
workload:
  - old: clients 1 rate 30/s keys unique only slots 0..1 mix set 1 until 1s
timeline:
  - 2s: isolate n1 for 4s
  - 4s: admin n2 CLUSTER SETSLOT 0 NODE n2
finally:
  - no acknowledged write is lost  # fails
  - every lost write is in the ledger

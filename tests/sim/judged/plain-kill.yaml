# A killed process has written all that it has acknowledged. So the failover, and not a missing
# sync, takes these writes, and the node that could list them stays down.
scenario: plain kill
version: 1
run: 5s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {node-timeout: 1s, voters: all, appendfsync: everysec}
workload:
  - kv: clients 2  rate 50/s  keys unique  mix set 1  timeout 200ms  until 2s
timeline:
  - 1700ms: cut n1 -> n2 n3
  - 2s: kill n1
finally:
  - no acknowledged write is lost unless unsynced       # fails
  - every lost write is in the ledger unless unsynced   # fails

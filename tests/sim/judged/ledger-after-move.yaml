# A move carries only the last value of each key. The new shard loses these values and lists them.
scenario: ledger after a move
version: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - kv: clients 1  rate 50/s  keys uniform 5  only slots 5462..5465  mix set 1  until 1s
timeline:
  - 0s: kill n4  restart after 3500ms
  - 1500ms: migrate slots 5462..5465 from n2 to n3
  - 3400ms: kill n3  restart after 1s
  - 4s: failover n4 takeover
finally:
  - acknowledged writes lost > 5
  - every lost write is in the ledger

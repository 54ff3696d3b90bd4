# Both copies of a shard lose their data: acknowledged writes are gone, and no ledger says so.
scenario: live loss
version: 1
seed: 1
run: 6s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 2s

workload:
  - kv: clients 4  rate 300/s  keys unique  mix set 1  timeout 500ms  until 1900ms

timeline:
  - 2s: kill n1 n3 losing data  restart after 100ms

settle:
  at: 4s

finally:
  - acknowledged writes lost = 0

# With `unsafe-promotion` a replica takes over although it has lost its data and copied none.
scenario: model unsafe promotion
version: 1
run: 5s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: always, unsafe-promotion: yes}
workload:
  - kv: clients 2  rate 50/s  keys uniform 30  preload 30  mix set 1 get 1  timeout 300ms
timeline:
  - 1s: cut n1 <-> n2
  - 2s: kill n2 losing data  restart after 10ms
  - 2500ms: kill n1
always:
  - the data model explains every answer and the final data
finally:
  - promotions of n2 = 1

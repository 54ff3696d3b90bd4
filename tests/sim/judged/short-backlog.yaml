# Lost deletes have left a short backlog. The old primary cannot list them, and says so.
scenario: short backlog
version: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always, backlog-size: 2KiB}
workload:
  - del: clients 1  rate 20/s  keys uniform 50  preload 50  only shard a  mix del 1  from 1s  until 2s
  - big: clients 1  rate 20/s  keys unique  only shard a  mix set 1  value 2kB  from 2s  until 3s
timeline:
  - 1s: cut n1 <-> n4  for 3s
  - 3500ms: kill n1  restart after 3s
finally:
  - every lost write is in the ledger   # fails
  - every lost write is in the ledger unless incomplete

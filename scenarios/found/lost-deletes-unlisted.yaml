scenario: lost deletes unlisted
version: 1
source: random faults with commands of operators, shrunk
shows: a primary that has restarted keeps too little backlog to list the deletes that it drops
holds: every lost delete is in the ledger
seed: 1..200
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 5s, appendfsync: always}
workload:
  - del: clients 1  rate 20/s  keys uniform 100  preload 100  only shard a  mix del 1  from 1s  until 2s
  - big: clients 1  rate 50/s  keys unique  only shard a  mix set 1  value 20kB  from 2s  until 4s
timeline:
  - 1s: cut n1 <-> n4  for 4s
  - 4500ms: kill n1  restart after 3s
finally:
  - every lost write is in the ledger

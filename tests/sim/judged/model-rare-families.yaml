# Large hashes, bit commands, keys of changing type and WATCH meet both kinds of move and a failover.
scenario: model-rare-families
version: 1
run: 9s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s}
workload:
  - app: clients 3  rate 100/s  keys uniform 4  shared  only slots 0..1  mix wide 1 bits 1 types 1 watches 2 strings 1 expiries 1  until 8s
timeline:
  - 2s: migrate slots 0..1 from n1 to n3  for 500ms
  - 4s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 0 1 NODE n5
  - 6s: kill n5  restart after 1s
always:
  - the data model explains every answer and the final data

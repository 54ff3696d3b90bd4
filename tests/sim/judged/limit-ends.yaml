# Bytes that queue behind a limit of bandwidth go at full speed when it ends.
scenario: limit ends
version: 1
run: 4s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
workload:
  - big: clients 1  rate 20/s  keys unique  only shard a  mix set 1  value 100kB  from 1s  until 2s
timeline:
  - 1s: bandwidth n1 -> n2 100kbit  for 1s
finally:
  - replicas converge

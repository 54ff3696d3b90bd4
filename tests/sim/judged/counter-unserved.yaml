# The shard of a counter is down at the end, so nobody can tell whether it is too high.
scenario: counter-unserved
version: 1
run: 25s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - w: clients 1 rate 50/s keys uniform 6 mix incr 1 from 5s until 7s
timeline:
  - 15s: expect n1 answers INCRBY w:c3 100
  - 20s: kill n1 n4
finally:
  - no increment is applied twice  # undecided

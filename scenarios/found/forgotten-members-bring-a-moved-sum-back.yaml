# Two members of lww are cut off and forgotten, and one adds to a counter. Its slot moves away and
# back, and then they return.
#
# Source: a directed trial.
#
# Shows: the counter had come back as its sum, and the share of the member was added to that again:
# 201 for 101.
#
# Must hold: a readmitted member drops increments that continue a deleted sum. Its ledger lists
# them.

scenario: forgotten members bring a moved sum back
version: 1
source: a directed trial
shows: increments are counted twice
holds: the counter is 100 or 101
seed: 1
run: 16s
cluster:
  nodes: n1..n5
  spares: n6
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {active-replica: yes, node-timeout: 1s, appendfsync: always, forget: 2s}
  use: {coordination: raft}
network:
  default: latency lognormal 1ms p99 8ms
timeline:
  - 500ms: expect n1 answers INCRBY {k596}n 100 -> 100, SET {k596}s old, HINCRBY {k596}h f 100 -> 100
  - 1s: partition n1 n5 | n2..n4 as away
  - 2s: expect n1 answers INCRBY {k596}n 1 -> 101, HINCRBY {k596}h f 1 -> 101
  - 4s: admin n2 CLUSTER FORGET n1
  - 4s: admin n2 CLUSTER FORGET n5
  - 5s: rebalance slots 0..3 to n3 strategy immediate via n2
  - 6s: expect n3 answers DEL {k596}s -> 1
  - 7s: rebalance slots 0..3 to n4 strategy immediate via n2
  - 9s: heal away
  - 15s: expect n4 answers GET {k596}s -> nil, GET {k596}n -> 10?, HGET {k596}h f -> 10?

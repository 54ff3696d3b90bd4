# plant ledger-silent
# Both members write one field during a cut, and neither lists the write that loses.
scenario: model with a silent conflict
version: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww}
timeline:
  - 1s: cut n1 <-> n2  for 1s
  - 1100ms: expect n1 answers HSET h a 1 b 1 -> 2
  - 1200ms: expect n2 answers HSET h a 2 -> 1
always:
  - the data model explains every answer and the final data   # fails

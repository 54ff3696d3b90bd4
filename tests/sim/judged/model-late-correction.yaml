# n2 removes an expired field that has survived a delete of n1. n1 gets a later delete of n3 first, and shows the field meanwhile.
scenario: model-late-correction
version: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {replication: lww}
timeline:
  - 1s: cut n1 <-> n2  for 6s
  - 1100ms: expect n2 answers HSET h a 1 -> 1
  - 1200ms: expect n2 answers PEXPIRE h 500 -> 1
  - 1300ms: expect n1 answers DEL h -> 0
  - 5400ms: expect n3 answers DEL h -> 0
  - 5500ms: expect n1 answers HGET h a -> 1
  - 9s: expect n1 n2 n3 answer EXISTS h -> 0
always:
  - the data model explains every answer and the final data

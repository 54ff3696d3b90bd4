scenario: lww losing delete is forgotten
version: 1
source: the data model under random faults, written as a script
shows: of two deletes of a counter the losing one had replaced an increment; members drop that news before all have it, and the increment returns
holds: the increment stays deleted
seed: 1..20
run: 30s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, lww-absent-max: 3s}
timeline:
  - 1s: cut n1 <-> n3  for 21s
  - 2s: hold n2 <-> n3  for 1s
  - 2100ms: expect n2 answers INCRBY n 5
  - 2200ms: cut n1 <-> n2  for 4s
  - 2300ms: expect n1 answers DEL n -> 1
  - 2400ms: expect n3 answers DEL n -> 0
  - 5s: cut n2 -> n3  for 13s
  - 29s: expect n1 n2 n3 answer GET n -> nil
always:
  - the data model explains every answer and the final data

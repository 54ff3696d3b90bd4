# A forgotten member of lww is met again. Its old write and its new one reach the other member.
scenario: model-member-met-again
version: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 1s}
timeline:
  - 1s: cut n1 <-> n2  for 2s
  - 1200ms: expect n2 answers SET old 1 -> OK
  - 1300ms: forget n2 on n1
  - 6s: expect n1 answers GET old -> nil
  - 7s: meet n2 via n1
  - 12s: expect n2 answers SET new 2 -> OK
  - 13s: expect n1 answers GET new -> 2
  - 13s: expect n1 answers GET old -> 1
always:
  - the data model explains every answer and the final data

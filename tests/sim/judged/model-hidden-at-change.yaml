# A fast clock hides a key of the time before lww from its first writer. The other member still has that key.
scenario: model-hidden-at-change
version: 1
run: 8s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
timeline:
  - 1s: expect n1 answers SET k old EX 600 -> OK
  - 2s: admin n1 n2 CONFIG SET active-replica yes
  - 3s: cut n1 <-> n2  for 4s
  - 3s: clock n1 wall jump 3600s  for 3s
  - 3100ms: kill n1  restart after 100ms
  - 5s: expect n1 answers SET k new NX -> OK
  - 5500ms: expect n2 answers GET k -> old
always:
  - the data model explains every answer and the final data

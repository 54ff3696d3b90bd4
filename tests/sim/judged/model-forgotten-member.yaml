# A member is forgotten with a write that only it has. It still shows that write after the other member has agreed with itself.
scenario: model-forgotten-member
version: 1
run: 4s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, reads-when-down: yes}
timeline:
  - 1s: restart n1
  - 1100ms: drop n2 -> n1 data 100% for 1s
  - 1200ms: expect n2 answers SET k 1 -> OK
  - 1300ms: forget n2 on n1
  - 1301ms: expect n1 answers GET k -> nil
  - 1302ms: expect n2 answers GET k -> 1
always:
  - the data model explains every answer and the final data

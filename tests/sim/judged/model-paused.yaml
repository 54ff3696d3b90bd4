# A key expires while its only member is paused.
scenario: model paused
version: 1
run: 3s
cluster:
  nodes: n1
  settings: {replication: lww}
timeline:
  - 1100ms: expect n1 answers SET k v PX 300 -> OK
  - 1200ms: pause n1  for 1500ms
always:
  - the data model explains every answer and the final data

# The only node changes to lww and loses its data. That excuses the writes made under async, too.
scenario: model wiped after change
version: 1
seed: 1
run: 10s
cluster:
  nodes: n1
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    voters: all
workload:
  - log: clients 1 rate 10/s keys unique
timeline:
  - 1s: restart n1 with replication=lww
  - 2s: kill n1 losing data restart after 0s
always:
  - the data model explains every answer and the final data

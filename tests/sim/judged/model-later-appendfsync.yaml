# A later `appendfsync always` promises nothing for the writes that a power cut has taken.
scenario: model later appendfsync
version: 1
seed: 4
run: 50s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    failover: no
workload:
  - log: clients 2 rate 10/s keys unique
timeline:
  - 40s: power off n2 restart after 0s
  - 42s: admin n2 CONFIG SET appendfsync always
always:
  - the data model explains every answer and the final data

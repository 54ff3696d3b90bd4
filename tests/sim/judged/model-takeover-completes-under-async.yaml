# A forgotten member of lww takes over behind a cut. It is met again after the change to async,
# and changes its replication before it serves the writes that only it has.
scenario: model-takeover-completes-under-async
version: 1
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    voters: all
    read-level: all
  witnesses: n3
workload:
  - warmed: clients 3 attached to n1 n2 rate 10/s keys unique
timeline:
  - 0s: forget n2 on n3
  - 0s: isolate n2 with its clients for 5s
  - 0s: failover n2 takeover
  - 3s: restart n1 with replication=async active-replica=no
  - 5s: meet n2 via n1
always:
  - the data model explains every answer and the final data

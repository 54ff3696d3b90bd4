scenario: lww and back behind a cut
version: 1
source: a sweep of changes of the replication
shows: a primary is cut off during the change to lww, and returns when all members want async again
holds: the change back waits for the writes that only this node has
seed: 1..20
run: 12s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  voters: all
  settings: {node-timeout: 2s, appendfsync: always}
workload:
  - log: clients 1  pinned to n1  rate 10/s  keys unique  until 5s
timeline:
  - 1500ms: restart n1 with replication=lww
  - 1700ms: restart n2 n3 with replication=lww
  - 0s:     isolate n2  for 2s
  - 2s:     isolate n3  for 2s
  - 3100ms: isolate n1 with its clients  for 3900ms
  - 5s:     restart n1 n3 with replication=async
  - 6s:     restart n2 with replication=async
finally:
  - every lost write is in the ledger

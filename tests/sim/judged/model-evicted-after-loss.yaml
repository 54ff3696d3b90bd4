# A power cut takes the last writes. After the change to lww, a member evicts the older values unread.
scenario: model evicted after loss
version: 1
run: 4s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, appendfsync: everysec, maxmemory: 500KiB, maxmemory-policy: allkeys-random}
workload:
  - filler: clients 1  rate 100/s  keys uniform 40  only slots 1..16  mix set 1  value 8kB  until 1700ms
timeline:
  - 1s: cut n1 <-> n2  for 1s
  - 1800ms: power off n1  restart after 100ms
  - 2500ms: admin n1 n2 CONFIG SET active-replica yes
always:
  - the data model explains every answer and the final data

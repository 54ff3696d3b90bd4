# Two of three voters have full disks, so they cannot store that their slot has gone to n3. They confirmed
# it all the same, and n3 served the slot. After a power cut they served it, too, and took it back.
scenario: full disks forget an added slot
version: 1
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all}
workload:
  - kv: clients 2  rate 30/s  keys uniform 10  only slots 2..5  mix set 1
timeline:
  - 1s:   disk full shard a for 5s
  - 1s:   admin n1 CLUSTER DELSLOTS 4
  - 2s:   admin n3 CLUSTER ADDSLOTS 4
  - 6s:   isolate shard a for 3s
  - 6s:   power off shard a restart after 0s
  - 8.5s: failover n2
settle: {at: 9.5s}
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
eventually:
  - within 2s of settle: all slots served

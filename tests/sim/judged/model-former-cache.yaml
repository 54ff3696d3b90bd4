# A full cache drops a delete after 3 s. It cannot know that the silent member has ceased to be one.
scenario: model former cache
version: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 500ms, maxmemory: 500KiB, maxmemory-policy: allkeys-lru}
workload:
  - filler: clients 1  pinned to n2  rate 30/s  keys uniform 200  only slots 2..17  mix set 1  value 8kB  until 8s
timeline:
  - 1s: cut n1 <-> n2  for 8s
  - 1100ms: admin n1 CONFIG SET maxmemory 0
  - 1200ms: expect n1 answers SET k old -> OK
  - 1300ms: expect n2 answers DEL k -> 0
  - 13s: expect n1 answers GET k -> old
always:
  - the data model explains every answer and the final data

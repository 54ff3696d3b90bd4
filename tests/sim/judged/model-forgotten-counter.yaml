# A cache adds to a counter before and during a cut. The other member evicts it, and the rebuild forgets the whole sum.
scenario: model forgotten counter
version: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 500ms, maxmemory: 500KiB, maxmemory-policy: allkeys-lru}
workload:
  - filler: clients 1  pinned to n1  rate 100/s  keys unique  only slots 2..17  mix set 1  value 8kB  from 2s until 7s
timeline:
  - 500ms: expect n2 answers INCR n -> 1
  - 1s: cut n1 <-> n2  for 8s
  - 8s: expect n2 answers INCR n -> 2
  - 13s: expect n1 n2 answer GET n -> nil
always:
  - the data model explains every answer and the final data

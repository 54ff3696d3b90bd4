# The delete of a cache that has evicted other keys replaces a field that it has not seen. That is no conflict.
scenario: model blind delete
version: 1
run: 7s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, maxmemory: 500KiB, maxmemory-policy: volatile-lru}
workload:
  - filler: clients 1  rate 100/s  keys unique  only slots 2..17  mix set 1  value 8kB  ttl 60s  until 1500ms
timeline:
  - 2s: cut n1 <-> n2  for 1s
  - 2100ms: expect n1 answers HSET h a 1 -> 1
  - 2200ms: expect n2 answers DEL h -> 0
  - 6s: expect n1 n2 answer HGET h a -> nil
always:
  - the data model explains every answer and the final data

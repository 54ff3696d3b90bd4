# A cache loses its last writes in a power cut, and the other member evicts them. The first member is
# rebuilt, so the next writes meet no value that they do not know.
scenario: lww-evicted
version: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 500ms, appendfsync: everysec, maxmemory: 500KiB, maxmemory-policy: volatile-random}
workload:
  - large: clients 1  rate 60/s  keys uniform 30  mix set 1  value 16kB  ttl 60s
timeline:
  - 1600ms: power off n1  restart after 1900ms
always:
  - every conflict is listed
finally:
  - conflicts = 0

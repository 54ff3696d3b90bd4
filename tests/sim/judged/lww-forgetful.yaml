# A cache starts alone with a fast clock, drops deletes that no other member has had, and goes back
# to the right time.
scenario: lww-forgetful
version: 1
run: 9s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  voters: all
  settings: {replication: lww, node-timeout: 500ms, appendfsync: everysec, maxmemory: 500KiB, maxmemory-policy: volatile-random}
workload:
  - small: clients 1  rate 60/s  keys uniform 10  mix set 1 del 1
  - large: clients 2  rate 60/s  keys uniform 60  mix set 1  value 8kB  ttl 60s
timeline:
  - 0s: clock n1 wall jump 200s  for 6s
  - 0s: kill n1  restart after 1ms
  - 0s: kill n2  restart after 5s
always:
  - no stamp repeats or goes back
finally:
  - refused stamps = 0                              # fails

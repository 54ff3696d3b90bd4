# A key expires and is dropped. Then two members restart with an earlier time, and outvote the third.
scenario: lww-clock-goes-back
version: 1
run: 12s
cluster:
  nodes: n1 n2 n3
  shards: 1 x 1 primary + 2 replicas
  settings: {replication: lww, node-timeout: 1s, appendfsync: always}
timeline:
  - 500ms: expect n1 answers SET k 1:x PX 100 -> OK
  - 6s: clock n2 n3 wall jump -3600s
  - 6s: kill n2 n3  restart after 10ms
finally:
  - the last write wins

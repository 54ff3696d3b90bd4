# A key expires and is dropped while the other member is away. Then its member restarts, and nobody has seen it.
scenario: lww-expired-unseen
version: 1
run: 20s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 2s, lww-absent-max: 1s, appendfsync: always}
timeline:
  - 500ms: expect n1 answers SET k 1:x PX 100 -> OK
  - 6s: cut n1 <-> n2  for 9s
  - 10s: expect n1 answers SET k 2:x -> OK
  - 10100ms: expect n1 answers PEXPIRE k 100 -> 1
  - 14s: kill n1  restart after 10ms
  - 19s: expect n1 n2 answer GET k -> nil
finally:
  - the last write wins

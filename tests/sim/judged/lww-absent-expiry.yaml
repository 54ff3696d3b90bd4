# The write of an absent member outlasts a later expiry, which the other member has dropped.
scenario: lww-absent-expiry
version: 1
run: 18s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 2s, lww-absent-max: 1s}
timeline:
  - 1s: cut n1 <-> n2  for 12s
  - 5s: expect n1 answers SET k 1:x -> OK
  - 6s: expect n2 answers SET k 2:x -> OK
  - 7s: expect n1 answers PEXPIRE k 100 -> 1
  - 17s: expect n1 n2 answer GET k -> 2:x
finally:
  - the last write wins

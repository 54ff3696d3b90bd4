# A member with a fast clock sets an expiry and drops it with its key. Then it goes back to the right time.
scenario: lww-void-expiry
version: 1
run: 20s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 2s, lww-absent-max: 1s}
timeline:
  - 1s: isolate n1  for 13s
  - 1s: clock n1 wall jump 3600s  for 13500ms
  - 1s: kill n1  restart after 10ms
  - 7s: expect n1 answers SET k 1:x -> OK
  - 7100ms: expect n1 answers PEXPIRE k 100 -> 1
  - 13s: expect n1 answers SET other 1:x -> OK
  - 18s: expect n2 answers SET k 2:x -> OK
  - 19s: expect n1 n2 answer GET k -> 2:x
finally:
  - the last write wins

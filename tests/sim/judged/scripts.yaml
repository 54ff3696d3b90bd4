# Scripted clients, before and after a change of the replication.
scenario: scripts
version: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
timeline:
  - 1s: expect n1 answers SET k 1, INCR k -> 2, HGET k f -> WRONGTYPE, GET none -> nil
  - 1s: expect n1 answers MULTI, HSET h a 1, HGETALL h, EXEC -> 1 a 1, HGETALL none -> empty
  - 1s: expect n1 answers INFO replication -> *role:master*
  - 1s: expect n1 answers PING, GET k -> 3          # fails
  - 1s: expect n1 n2 answer GET k                   # fails
  - 1s: expect replication is async
  - 1s: admin n1 CONFIG SET active-replica yes
  - 2s: expect replication of shard a is lww        # fails
  - 2s: admin n2 CONFIG SET active-replica yes
  - 5s: expect n1 n2 answer GET k -> 2
  - 5500ms: kill n2
  - 5600ms: expect n2 answers PING                  # fails
finally:
  - replication of shard a is lww

# A shard changes from lww to async. Its replica is forgotten, its primary restarts and takes a write, and the replica is met again.
#
# Source: a directed scenario.
#
# Shows: the primary refused to synchronise, and advised a forced failover that would drop its writes.
#
# Must hold: the replica gets the data.

scenario: primary restarts before its first write after lww
version: 1
source: a directed scenario
shows: the primary refused to synchronise, and advised a forced failover that would drop its writes
holds: the replica gets the data
seed: 1..10
run: 20s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings: {node-timeout: 2s, appendfsync: always, active-replica: yes}

timeline:
  - 1s: expect n1 answers SET b 1 -> OK
  - 2s: admin n1 n2 n3 n4 CONFIG SET active-replica no
  - 6s: forget n3 on n1
  - 7s: kill n1 restart after 0s
  - 10s: expect n1 answers SET b 2 -> OK
  - 11s: meet n3 via n4
  - 19s: expect n3 answers READONLY, GET b -> 2

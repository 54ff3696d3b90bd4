# The log of a primary fails, and an operator forgets its only replica before the next heartbeat has told the cluster.
# That replica had the only stored copy of the last writes.
#
# Source: a review of the code.
#
# Shows: the FORGET of a replica asks its primary about the disk.
#
# Must hold: no acknowledged write is lost.

scenario: replica is forgotten just after the log of its primary fails
version: 1
source: a review of the code
shows: the FORGET of a replica asks its primary about the disk
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 200/s keys unique only slots 0..99 mix set 1 until 2.6s
timeline:
  - 2.5s: disk full n1 for 5s
  - 2.6s: forget n2 on n3
  - 6s: kill n1 restart after 3s
finally:
  - no acknowledged write is lost

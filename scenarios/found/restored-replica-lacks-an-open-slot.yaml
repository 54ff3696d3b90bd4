# A replica confirms an open slot, is restored from a backup, and takes over at once.
#
# Source: a failure of the hunt.
#
# Shows: two starts from one backup could have one incarnation.
#
# Must hold: it gets the table of open slots again.

scenario: restored replica lacks an open slot
version: 1
source: a failure of the hunt
shows: two starts from one backup could have one incarnation
holds: it gets the table of open slots again
seed: 11941
run: 10s
cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    slow-return: 3s
    backlog-size: 64KiB
    voters: all
network:
  default: latency normal 5ms 1ms
workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 0..3 mix get 1
timeline:
  - 0s:     kill n3 taking a backup restart after 0s
  - 7.934s: migrate slots 0..3 from n1 to n2
  - 8.04s:  kill n3 secretly restoring the backup restart after 0s
  - 8.041s: failover n3
always:
  - the data model explains every answer and the final data

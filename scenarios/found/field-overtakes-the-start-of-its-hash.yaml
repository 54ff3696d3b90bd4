# A field reaches a member of lww before the write that began a new life of its hash.
#
# Source: orrery hunt.
#
# Shows: n2 writes to an emptied hash that had an expiry, n3 adds a field, and n2 dies. n1 returns
# and writes after the old deadline.
#
# Must hold: n3 passes the start of the life on before its field, so n1 does not end that field at
# the old deadline.

scenario: field overtakes the start of its hash
version: 1
source: orrery hunt
shows: a field that overtakes the start of its hash
holds: the old deadline does not take it
seed: 2257493
run: 70s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    slow-window: 2s
    replica-validity: 2s
    lww-absent-max: 4s
    coordination: raft

workload:
  - sites: clients 6 asks any member rate 60/s keys uniform 40 only slots 5463..5463 shared mix hashes 2 expiries 1

timeline:
  - 57.2s: admin n1 FLUSHALL ASYNC
  - 60s:   kill n1 restart after 5s
  - 61s:   kill n2

always:
  - the data model explains every answer and the final data

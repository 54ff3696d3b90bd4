# An lww member deletes a field, drops that delete, and writes the field again. Its clock was set back,
# so it gives that write an earlier stamp.
#
# Source: the hunt, shrunk.
#
# Shows: The dropped delete keeps its late stamp in the judge's records, although no member has it.
#
# Must hold: The judge does not take that delete for the last write.

scenario: dropped delete has a void stamp
version: 1
source: the hunt, shrunk
shows: a dropped delete has a later stamp than its successor
holds: the judge ignores the void stamp
seed: 1
run: 50s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    coordination: raft
    lww-conflicts-max: 8

workload:
  - sites: clients 5 pinned to n1 n2 rate 60/s keys uniform 4 shared mix hashes 2 expiries 1 until 20s

timeline:
  - 0s:  cut n1 -> n2
  - 0s:  forget n2 on n1
  - 10s: kill n1 restart after 0s
  - 10s: clock n1 wall jump -441s
  - 20s: meet n2 via n1

settle:
  at: 20s

finally:
  - the last write wins

# The only member of a shard of `lww` loses unsynced writes, and their slot then moves.
#
# Source: the hunt, shrunk.
#
# Shows: the model of the data looked for a surviving copy among the members of the target.
#
# Must hold: it looks among those of the source.

scenario: lost write moves on
version: 1
source: the hunt, shrunk
shows: a false alarm of the model
holds: the model explains all data
seed: 5
run: 20s

cluster:
  nodes: n2 n4
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    coordination: raft
    max-voters: 2
    slow-return: 3s

workload:
  - mixed: clients 2 rate 30/s keys uniform 6 only slots 10924..10987 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1

timeline:
  - 2.25s:  restart n2 n4 with replication=lww
  - 15.46s: drain n4 strategy immediate concurrent 16384
  - 15.48s: isolate n4 for 520ms
  - 16s:    power off n4 restart after 2.6s

always:
  - the data model explains every answer and the final data

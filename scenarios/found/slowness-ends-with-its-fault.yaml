# Three faults slow one processor down, and their factors multiply.
#
# Source: orrery hunt.
#
# Shows: a single step would then outlast the faults by a minute.
#
# Must hold: the step goes on at full speed when the faults end.

scenario: slowness ends with its fault
version: 1
source: orrery hunt
shows: a very slow step is under way at the end of its fault
holds: the views agree soon
seed: 1
run: 40s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    rank-delay: 0ms
    forget: 60s
    read-level: all
    coordination: raft

timeline:
  - 0s: slow n2 cpu x200
  - 2s: slow shard a cpu x200
  - 3s: slow shard a cpu x50

settle:
  at: 4s

eventually:
  - within 26500ms of settle: all views agree

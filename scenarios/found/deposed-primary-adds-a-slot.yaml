# A primary that was replaced behind a cut restarts, forgets another owner and adds its slot. Then the
# cut heals.
#
# Source: orrery hunt --owners.
#
# Shows: its successor takes that claim for a move, and serves the slot during the lease of the owner.
#
# Must hold: at most one node serves writes of a slot.

scenario: deposed primary adds a slot
version: 1
source: orrery hunt --owners
shows: its successor takes that claim for a move, and serves the slot during the lease of the owner
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n5 n7
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    process-grace: 0s
    backlog-size: 64KiB
  spares: n7
timeline:
  - 0s:    forget n3 on n1
  - 0s:    join n7
  - 680ms: admin n7 CLUSTER DELSLOTS 5462
  - 680ms: admin n7 CLUSTER ADDSLOTS 5462
  - 1s:    isolate n1 n4 for 1.2s
  - 1.5s:  restart n1
  - 1.95s: restart any
  - 2s:    forget n7 on n1
  - 2s:    admin n1 CLUSTER DELSLOTS 5462
  - 2s:    admin n1 CLUSTER ADDSLOTS 5462
always:
  - at most one node serves writes of a slot

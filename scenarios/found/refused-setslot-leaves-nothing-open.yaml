# An operator asks for a slot that has keys, and is refused. A plan then moves that slot.
#
# Source: the hunt, shrunk.
#
# Shows: the slot stayed open at the node that had asked, and the plan waited for ever.
#
# Must hold: the plan ends.

scenario: refused setslot leaves nothing open
version: 1
source: the hunt, shrunk
shows: a plan follows a refused SETSLOT NODE
holds: the plan ends
seed: 1..200
run: 45s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    backlog-size: 64KiB
    coordination: raft

workload:
  - fading: clients 1 rate 10/s keys unique only slots 2..65

timeline:
  - 1s: admin n2 CLUSTER SETSLOT 5 NODE n2
  - 2s: rebalance slots 2..17 to n2 strategy immediate concurrent 20 delayed 466ms

settle:
  at: 0s

eventually:
  - within 41502ms of settle: moves of slots are done

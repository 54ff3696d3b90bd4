# The source of a move key by key is cut off. An operator frees the slot, changes the source to lww,
# and gives it the slot again.
#
# Source: orrery hunt --reassign.
#
# Shows: the target hides the moved keys, and lists none of them.
#
# Must hold: every lost write is in a ledger.

scenario: lww shard adds a half-moved slot
version: 1
source: orrery hunt --reassign
shows: the target hides the moved keys, and lists none of them
holds: every lost write is in a ledger
seed: 2
run: 20s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    slow-return: 1s
    replica-validity: 2s
    forget: 2s
    backlog-size: 16KiB
    lww-absent-max: 1s
    coordination: raft
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..3 until 10s
timeline:
  - 1s:    migrate slots 0..3 from n1 to n2
  - 1.01s: isolate shard a
  - 2s:    admin n2 CLUSTER DELSLOTS 0
  - 4.27s: restart any with replication=lww active-replica=no
  - 5.52s: admin n1 CLUSTER ADDSLOTS 0
settle:
  at: 3s
finally:
  - every lost write is in the ledger unless incomplete

# An operator gives a slot up, and another shard takes it with SETSLOT NODE, while a member is cut
# off.
#
# Source: orrery hunt.
#
# Shows: the member's later writes are dropped and listed. The model allowed that only after
# ADDSLOTS.
#
# Must hold: the model takes both commands for the same.

scenario: lww free slot is taken with setslot
version: 1
source: orrery hunt
shows: a false alarm of the data model
holds: the model explains the dropped writes
seed: 2193010
run: 20s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    coordination: raft
    lww-compare-every: 3s
    voters: all

workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 8192..8195 mix strings 2 counters 1 hashes 1 expiries 2

timeline:
  - 0s: isolate n3 for 8s
  - 0s: admin n2 CLUSTER DELSLOTS 8194
  - 7s: admin n1 CLUSTER SETSLOT 8194 NODE n1
  - 8s: power off n2
  - 8s: stop n1

settle:
  at: 13s

always:
  - the data model explains every answer and the final data

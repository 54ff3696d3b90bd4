# Two primaries add a slot with the same version, while its owner is cut off.
#
# Source: orrery hunt.
#
# Shows: a member of the winning shard heard the loser's claim first. It held back only slots that
# came with a greater version, so it served this one beside the old owner.
#
# Must hold: a claim that wins a tie is held like any other.

scenario: lww added slot wins a tie
version: 1
source: orrery hunt
shows: two shards serve a slot under lww
holds: a member holds a slot that comes by a tie
seed: 1..6
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    rank-delay: 2000ms
    lww-clock-ahead: 5s
    lww-compare-every: 0s
    voters: all

disk:
  default: sync exp 2ms

timeline:
  - 0s:   isolate n4
  - 1.5s: admin n1 n3 CLUSTER DELSLOTS 10923
  - 1.5s: admin n1 n3 CLUSTER ADDSLOTS 10923

always:
  - at most one node serves writes of a slot

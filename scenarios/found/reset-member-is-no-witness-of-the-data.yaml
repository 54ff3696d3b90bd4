# One member of lww gets CLUSTER RESET HARD, and the other one is down for a while.
#
# Source: orrery hunt.
#
# Shows: the model of the data took the empty node for a member, and expected no data.
#
# Must hold: the model accepts the data of the member that returns.

scenario: reset member is no witness of the data
version: 1
source: orrery hunt
shows: a node that was reset has no copy
holds: the data model explains every answer
seed: 1
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    lww-compare-rate: 256KiB
  witnesses: n3
workload:
  - sites: clients 1 rate 10/s keys uniform 10
timeline:
  - 1s: admin n2 CLUSTER RESET HARD
  - 1s: crash n1 at serving
  - 1s: kill n1 restart after 0s
settle:
  at: 6.8s
always:
  - the data model explains every answer and the final data

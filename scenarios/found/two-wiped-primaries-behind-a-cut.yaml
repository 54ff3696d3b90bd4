# Two of four primaries start with empty disks behind a cut.
#
# Source: orrery hunt.
#
# Shows: they knew only each other, took themselves for the majority, and served their configured
# slots, which had moved.
#
# Must hold: a node that has never served waits while a seed is silent and it knows owners for only
# half of the slots.

scenario: two wiped primaries behind a cut
version: 1
source: orrery hunt
shows: two owners after the loss of two disks
holds: a minority of empty nodes waits for its seeds
seed: 2166295
run: 5s

cluster:
  nodes: n1..n4
  settings: {node-timeout: 500ms, appendfsync: everysec, replication: async}

workload:
  - old: clients 1 rate 1/s keys uniform 8
  - kv:  clients 1 rate 10/s keys unique mix hset 3 hget 2 hdel 1

timeline:
  - 1.16s: rebalance by load strategy immediate
  - 3.18s: kill n3 losing disk restart after 1.18s
  - 4s:    isolate n1 n3
  - 4s:    kill n1 losing disk restart after 0s

always:
  - at most one node serves writes of a slot

# The source of a move of ranges is cut off, and declared failed. An operator begins to move the
# same slots key by key, and the source returns.
#
# Source: the hunt, with --stale-disk.
#
# Shows: the target opens a slot that the first move still hides, so it acknowledges a write and
# then does not find the key.
#
# Must hold: a slot opens only after the move of ranges has ended.

scenario: slot opens during an undecided import
version: 1
source: the hunt
shows: the target acknowledges a write to a hidden slot
holds: the data model explains every answer
seed: 1560334
run: 9s
cluster:
  nodes: n3 n4 n6
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    backlog-size: 2KiB
    read-level: majority
workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 4098..4098 mix set 1 get 2 del 2 until 9.008s
timeline:
  - 0s:    disk slow n3 sync 300ms for 10s
  - 5.41s: rebalance slots 4098..4101 to n4 strategy immediate
  - 5.7s:  isolate n3 for 2.3s
  - 7.26s: migrate slots 4098..4101 from n3 to n4
always:
  - the data model explains every answer and the final data

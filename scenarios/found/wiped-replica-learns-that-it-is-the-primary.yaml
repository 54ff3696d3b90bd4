# A shard loses all disks during a move, after a failover. Both members start in the roles of their files, and synchronise.
#
# Source: the hunt.
#
# Shows: the replica then hears that it is the primary, and searches for the move that its shard has forgotten.
#
# Must hold: a key that was deleted since the loss does not return from the target.

scenario: wiped replica learns that it is the primary
version: 1
source: the hunt
shows: the new primary searches for the move that its shard has forgotten
holds: a deleted key does not return from the target
seed: 1..5
run: 16s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n4, c: n3, d: n5}
  slots: {a: 0..3299, b: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 500ms}
workload:
  - hot: clients 2 rate 60/s keys uniform 10 only slots 3300..3300 mix set 1 get 1 del 1
timeline:
  - 1s: kill n2
  - 4s: migrate slots 3300..3300 from n4 to n1 for 10ms
  - 5s: isolate shard b for 2s
  - 6s: kill shard b losing disk restart after 0s
  - 9s: migrate slots 3300..3300 from n4 to n1
always:
  - the data model explains every answer and the final data

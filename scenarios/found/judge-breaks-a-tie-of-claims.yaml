# A primary that is cut off gives up a slot and adds it again, and its successor moves the slot.
#
# Source: orrery hunt.
#
# Shows: Both claims have the same version. The judge must break the tie as the nodes do, by the
# smaller shard id.
#
# Must hold: The keys of the slot are in the shard that owns it.

scenario: judge breaks a tie of claims
version: 1
source: orrery hunt
shows: two shards claim one slot with the same version
holds: the keys stay with the owner
seed: 1
run: 15s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings: {node-timeout: 500ms, appendfsync: no, replication: async}

workload:
  - fading: clients 1 rate 4/s keys unique only slots 12288..12291 until 10s

timeline:
  - 0s: isolate n3
  - 0s: admin n3 CLUSTER DELSLOTS 12288
  - 0s: admin n3 CLUSTER ADDSLOTS 12288
  - 0s: migrate slots 12288..12291 from n3 to n2

settle:
  at: 10s

finally:
  - no key is outside its shard

# A replica gets the stream but no gossip, so it misses a DELSLOTS. Its shard is then set to lww.
#
# Source: random faults around DELSLOTS.
#
# Shows: the replica accepted writes to the slot beside its new owner.
#
# Must hold: the change to lww waits until all members know the same slots, also under epoch-vote.

scenario: lww begins with a stale map
version: 1
source: random faults around DELSLOTS
shows: a change to lww waits for a replica with an old map
holds: one shard serves each slot
seed: 1
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, appendfsync: always, process-grace: 0s, max-voters: 4}

timeline:
  - 700ms: drop n1 n3 -> n2 control 100%  for 3s
  - 800ms: admin n1 CLUSTER DELSLOTS 0
  - 900ms: admin n3 CLUSTER ADDSLOTS 0
  - 900ms: admin n1 n2 CONFIG SET active-replica yes

always:
  - at most one node serves writes of a slot

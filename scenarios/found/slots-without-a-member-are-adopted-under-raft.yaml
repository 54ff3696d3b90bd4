# Under raft, one operator forgets a primary while another sends its replica to another shard.
#
# Source: orrery hunt.
#
# Shows: the slots stay without an owner until a primary adopts them.
#
# Must hold: all slots are served after that.

scenario: slots without a member are adopted under raft
version: 1
source: orrery hunt
shows: DELSLOTS and ADDSLOTS repair a shard without members
holds: all slots are served
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    require-full-coverage: yes
    replica-validity: 60s
    lww-compare-rate: 0
    lww-absent-max: 1s
timeline:
  - 5s:                      cut outbound of n1 for 5s
  - 10s:                     admin n1 CLUSTER REPLICATE n3
  - 10s:                     forget n2 on n3
  - 13499ms..16499ms/1500ms: leave n2 except primary of shard a primary of shard b primary of shard c
  - 13500ms..16500ms/1500ms: failover orphaned replica of shard a force
  - 14s: adopt orphaned slots on n3

settle:
  at: 12s
eventually:
  - within 11501ms of settle: all slots served

# One operator forgets a primary while another sends its replica to another shard.
#
# Source: orrery hunt.
#
# Shows: the slots stay without an owner until a primary adopts them.
#
# Must hold: all slots are served after that.

scenario: slots without a member are adopted
version: 1
source: orrery hunt
shows: DELSLOTS and ADDSLOTS repair a shard without members
holds: all slots are served
seed: 1
run: 40s
cluster:
  nodes: n1..n4 n6
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    heartbeat: 100ms
    replica-validity: 10s
  spares: n6
timeline:
  - 0s:                      join n6
  - 5s:                      power off n1 restart after 3s
  - 10s:                     forget n2 on n4
  - 10s:                     admin n1 CLUSTER REPLICATE n3
  - 20723ms..25723ms/2500ms: leave n2 except primary of shard a primary of shard b primary of shard c
  - 20724ms..25724ms/2500ms: failover orphaned replica of shard a force
  - 21s: adopt orphaned slots on n3

settle:
  at: 18s
eventually:
  - within 16501ms of settle: all slots served

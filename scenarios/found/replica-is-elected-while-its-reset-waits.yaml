# CLUSTER RESET waits at a replica, which is elected meanwhile. The shard has no keys yet.
# The command then reset the new primary, and with it the only voter.
scenario: replica is elected while its reset waits
version: 1
run: 4s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, replication: lww, appendfsync: always}
timeline:
  - 0s: admin n2 CLUSTER RESET
  - 0s: failover n2
  - 2s: restart any with replication=async
finally:
  - all slots served

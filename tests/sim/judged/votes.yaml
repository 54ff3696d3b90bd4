# plant vote-twice
# Two replicas ask in the same epoch, and voters forget whom they voted for.
scenario: votes
version: 1
run: 15s
cluster:
  nodes: n1..n10
  shards: 5 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
timeline:
  - 10s: kill n1 n2
  - 10s: failover n6 force
  - 10s: failover n7 force
always:
  - at most one winner per epoch                    # fails
  - at most one vote per voter and epoch            # fails

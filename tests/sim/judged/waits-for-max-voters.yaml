# Shards may stop until a change of max-voters has reached the last node.
scenario: waits for max-voters
version: 1
run: 6s
cluster:
  nodes: n1..n8
  shards: 4 x 1 primary + 1 replica
  settings: {node-timeout: 500ms}
timeline:
  - 1s: restart n1 with max-voters=2
  - 2s: kill n3
eventually:
  - within 100ms of 5s: every wait has a cause
finally:
  - all slots served                                    # fails

# plant epoch-forgotten
# Epochs are gone after a restart.
scenario: forgets
version: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
timeline:
  - 10s: kill n1  restart after 8s
  - 20s: power off n2..n6  restart after 1s
always:
  - epochs never go down                            # fails

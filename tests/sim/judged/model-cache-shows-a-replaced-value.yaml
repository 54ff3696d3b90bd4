# plant no-fencing
# A cache may lose a key, but must not show a value that the heir of its slots has deleted.
scenario: model cache shows a replaced value
version: 1
run: 8s
cluster:
  nodes: n1..n3
  settings: {replication: cache, node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET b old -> OK
  - 2s: cut n1 <-> n2 n3
  - 6s: expect n3 answers SET b new, DEL b -> 1
  - 7s: expect n1 answers GET b -> old
always:
  - the data model explains every answer and the final data  # fails

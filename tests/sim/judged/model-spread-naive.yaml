# plant deletes-forgotten
scenario: model with a replica that keeps the parts of a deleted hash
version: 1
run: 3s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {hash-slot-by: field}
timeline:
  - 500ms: expect n1 answers HSET h a 1 b 2 -> 2
  - 600ms: expect n1 answers DEL h -> 1
  - 700ms: expect n1 answers SET later 1 -> OK
  - 1s: failover n2
always:
  - the data model explains every answer and the final data   # fails

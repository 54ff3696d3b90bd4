# All seeds of an empty node have left, and the operator names a replica that has joined since.
scenario: model seeds replaced by a replica
version: 1
seed: 2
run: 10s
cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: cache
    voters: all
    slow-window: 2s
    slow-return: 1s
    read-level: majority
  spares: n4
timeline:
  - 1.1s: join n4 as replica of shard a
  - 1.3s: isolate n1
  - 2.3s: leave n2
  - 2.3s: kill n1 losing id restart after 600ms
always:
  - at most one node serves writes of a slot

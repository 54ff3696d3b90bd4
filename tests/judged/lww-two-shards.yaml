# An operator gives a slot to another shard while a member of the first is cut off.
scenario: two lww shards
version: 1
run: 6s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 1s: isolate n2
  - 2s: admin n1 n3 n4 n5 n6 CLUSTER DELSLOTS 0
  - 3s: admin n3 CLUSTER ADDSLOTS 0
always:
  - at most one node serves writes of a slot        # fails

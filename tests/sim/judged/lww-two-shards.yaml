# plant added-unheld
# An operator takes a shard for dead and gives its slot away, but it is only cut off.
# A planted bug keeps the new owner from waiting for that shard.
scenario: two lww shards
version: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 1s: isolate n1
  - 1s: isolate n2
  - 8s: admin n3 CLUSTER DELSLOTS 0
  - 9s: admin n3 CLUSTER ADDSLOTS 0
always:
  - at most one node serves writes of a slot        # fails

# An operator takes a shard for dead and gives its slot away, but it is only cut off.
# The new owner waits for that shard, but only until it restarts.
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
  - 10s: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot        # fails

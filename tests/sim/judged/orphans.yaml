# n2 is forgotten while it is a dead primary. Its replica has restarted, and must be forced.
scenario: orphans
version: 1
run: 5s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2 n5, c: n3 n6, d: n4}
  settings: {node-timeout: 500ms}
timeline:
  - 1s: stop n5  restart after 500ms
  - 1100ms: leave n2
  - 3s: failover orphaned replica of shard b force
  - 3s: failover orphaned replica of shard c force
eventually:
  - within 1s of 3s: all slots served
finally:
  - promotions = 1

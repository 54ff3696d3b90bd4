# The operators' tools end at once if the slots are in a third shard, or their node has left.
scenario: needless orders
version: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
timeline:
  - 1s: leave n4
  - 2s: rebalance slots 100..199 to n2 via n4
  - 2s: migrate slots 0..63 from n2 to n3  as order
  - 3s: rebalance slots 0..63 to n3 strategy immediate
eventually:
  - within 1s of order +1500ms: moves of slots are done
finally:
  - slots moved = 64

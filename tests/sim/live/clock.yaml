# What processes cannot do is named and refused, or left out.
scenario: live limits
version: 1
seed: 1
run: 1s

cluster:
  nodes: n1..n3
  shards: 3 x 1 primary

timeline:
  - 200ms: clock n2 wall jump +5s
  - 500ms: pause n1                for 100ms

finally:
  - acknowledged writes lost = 0

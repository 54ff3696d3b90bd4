# Real nodes: an owner that has lost the voters is still heard by its replica, which takes over.
scenario: heard by its replica, live
version: 1
seed: 1
run: 9s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}

timeline:
  - 2s: cut n1 <-> n2 n3  as cut
  - 7s: heal cut

always:
  - at most one node serves writes of a slot

eventually:
  - within 2.5s of cut:     slots of shard a served
  - within 2s of heal cut:  all views agree

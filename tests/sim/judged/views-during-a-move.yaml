# The news of the slot that a tool has just moved is no disagreement. Older news is one.
scenario: views during a move
version: 1
run: 3s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
network:
  default: latency 5ms
  any -> n3: latency 50ms
timeline:
  - 0s: migrate slots 0..999 from n1 to n2
  - 1s: expect all views agree
  - 1s: expect every slot has exactly one owner
  - 1500ms: hold any -> n4  for 1s
  - 2s: expect all views agree                          # fails
  - 2s: expect every slot has exactly one owner         # fails

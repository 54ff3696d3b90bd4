# The voters declare a cut-off primary failed a moment before its lease ends, and an operator takes one of its slots.
# The voters agreed at once, so both nodes served the slot for that moment.
scenario: slot is taken before the lease ends
version: 1
run: 3s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings: {node-timeout: 500ms}
network:
  default: latency normal 5ms 1ms
timeline:
  - 1s: isolate n3
  - 1380ms..1500ms/10ms: admin n1 CLUSTER SETSLOT 10923 NODE n1
always:
  - at most one node serves writes of a slot

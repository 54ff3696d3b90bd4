# The voters declare a cut-off primary failed a moment before its lease ends, and an operator takes one of its slots.
# The voters agreed at once, so both nodes served the slot for that moment.
scenario: slot is taken before the lease ends
version: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    require-full-coverage: yes
    slow-return: 1s
    replica-validity: 10s
network:
  default: latency normal 5ms 1ms
workload:
  - fading: clients 1 rate 4/s keys unique preload 20
timeline:
  - 1s:    isolate shard c
  - 1.45s: admin n1 CLUSTER SETSLOT 10923 NODE n1
always:
  - at most one node serves writes of a slot

# A primary restarts with a slot that it has lost, and gets DELSLOTS and ADDSLOTS before it has
# heard of that.
#
# Source: orrery hunt.
#
# Shows: it took the slot back, and served deleted keys.
#
# Must hold: a primary gives up its slots only while it serves.

scenario: restarted owner adds a lost slot
version: 1
source: orrery hunt
shows: DELSLOTS waits for a lease
holds: no deleted key returns
seed: 2578927
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 5s, appendfsync: always, replication: async, lww-compare-every: 0s}
workload:
  - fading: clients 1 rate 4/s keys unique preload 20 only slots 5461..5464 mix del 1 get 1
timeline:
  - 0s:  isolate n2 n2 for 7s
  - 6s:  admin n1 CLUSTER SETSLOT 5462 NODE n1
  - 7s:  crash n2 at slots-lost restart after 13s
  - 10s: hold n2 -> n1 n3 for 15s
  - 24s: admin n2 CLUSTER DELSLOTS 5462
  - 24s: admin n2 CLUSTER ADDSLOTS 5462
always:
  - no deleted key returns

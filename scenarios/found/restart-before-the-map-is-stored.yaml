scenario: restart before the map is stored
version: 1
source: orrery hunt
shows: a primary has stored the other shards, but not yet their slots, and restarts behind a cut
holds: it does not take itself for the only voter
seed: 709310..709329
run: 6s
cluster:
  nodes: n1..n7 n9
  shards: {a: n1..n3, b: n4..n6, c: n7 n9}
  settings: {node-timeout: 2s, process-grace: 3s}
network:
  default: latency lognormal 500us p99 3ms
disk:
  default: sync exp 1ms
timeline:
  - 0s: isolate n1
  - 0s: kill n1  restart after 0s
always:
  - at most one node serves writes of a slot

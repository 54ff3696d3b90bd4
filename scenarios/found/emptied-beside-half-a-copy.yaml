scenario: emptied beside half a copy
version: 1
source: orrery hunt
shows: a primary loses its disk while a new replica catches up, and the replica with all data is cut off for a moment
holds: the shard goes to the replica with all data
seed: 1..20
run: 8s
cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4, c: n5}
  settings: {node-timeout: 1s, appendfsync: always, sync-window-size: 4KiB}
network:
  default: latency 2ms  bandwidth 50Mbit
workload:
  - old: clients 1  rate 2/s  keys uniform 200  preload 200  only shard a  mix get 1  value 2kB
timeline:
  - 1s:     kill n3 losing data  restart after 10ms
  - 1035ms: kill n1 losing data  restart after 10ms
  - 1035ms: cut n1 <-> n2  for 500ms
finally:
  - keys lost of old = 0

# The primary n4 loses its data. Its replica is cut off, and gets CLUSTER REPLICATE before its next
# probe.
#
# Source: orrery hunt --mistakes.
#
# Shows: a replica asks a silent primary before it drops its keys.
#
# Must hold: the old keys stay.

scenario: replicate soon after a cut
version: 1
source: orrery hunt --mistakes
shows: a replica asks a silent primary before it drops its keys
holds: the old keys stay
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {coordination: epoch-vote, node-timeout: 5s}
network:
  default: latency 15ms
workload:
  - old: clients 1  rate 1/s  keys uniform 8  preload 8  only shard a  mix get 1
timeline:
  - 4.3s: kill n4 losing data restart after 20ms
  - 4.3s: isolate n5 for 4s
  - 4.45s: admin n5 CLUSTER REPLICATE n1
finally:
  - keys lost of old = 0

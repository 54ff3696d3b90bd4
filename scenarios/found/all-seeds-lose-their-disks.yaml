# Both primaries are the seeds. n1 loses its disk, and n3 takes over. Then n1 and n2 return with empty
# directories at the same time. No link is cut.
#
# Source: a trial on real nodes.
#
# Shows: the two empty seeds have heard each other, so n1 serves beside n3.
#
# Must hold: empty nodes wait until the survivors have had time to reach them.

scenario: all seeds lose their disks
version: 1
source: a trial on real nodes
shows: the two empty seeds have heard each other, so n1 serves beside n3
holds: empty nodes wait until the survivors have had time to reach them
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1 n3, b: n2}
  seeds: n1 n2
  settings: {node-timeout: 1s}
workload:
  - old: clients 1 rate 10/s keys unique
timeline:
  - 1s:   kill n1 losing disk restart after 0s
  - 1.9s: kill n1 n2 losing disk restart after 0s
always:
  - at most one node serves writes of a slot

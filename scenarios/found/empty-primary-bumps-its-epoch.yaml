# All seeds return without their disks, and serve until the replica n4 reaches them. Its primary gets
# CLUSTER BUMPEPOCH before that.
#
# Source: a trial on real nodes.
#
# Shows: the greater epoch makes the replica copy the empty primary.
#
# Must hold: the primary gives way to the old data, whatever its epoch.
#
# With `coordination: raft` the result differs: the cut outlasts the wait of the empty seeds, so they
# found a second log. Shard c is then not served until an operator gives up one of the logs.

scenario: empty primary bumps its epoch
version: 1
source: a trial on real nodes
shows: the greater epoch makes the replica copy the empty primary
holds: the primary gives way to the old data, whatever its epoch
seed: 1
run: 8s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  seeds: n1..n3
  settings: {node-timeout: 1s}
workload:
  - old: clients 1 rate 1/s keys uniform 30 preload 30 only slots 12000..12003 mix get 1
timeline:
  - 2s: cut n4 <-> any for 500ms
  - 2s: kill n1..n3 losing disk restart after 0s
  - 2.2s: admin n3 CLUSTER BUMPEPOCH
finally:
  - all slots served
  - keys lost of old = 0

# The new node n3 lacks `coordination: raft`. It joins while the cluster still waits for n2, and has no
# log.
#
# Source: orrery hunt --founding.
#
# Shows: the cluster never founds its log, because one member does not ask for it.
#
# Must hold: the new node follows the cluster, as it would later.

scenario: newcomer joins before the founding
version: 1
source: orrery hunt --founding
shows: the cluster never founds its log, because one member does not ask for it
holds: the new node follows the cluster, as it would later
seed: 1
run: 5s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2}
  spares: n3
  settings: {node-timeout: 500ms, coordination: raft, n3: {coordination: epoch-vote}}
  formed: no
timeline:
  - 0s: kill n2 restart after 2s
  - 0s: join n3
finally:
  - all slots served
  - all views agree

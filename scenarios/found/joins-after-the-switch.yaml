# Two nodes with `epoch-vote` try to join a cluster that has switched to `raft`.
#
# Source: the hunt, shrunk.
#
# Shows: they became members for gossip only, and stayed outside the log even after a restart with the
# right setting.
#
# Must hold: the cluster refuses them, and admits them after that restart.

scenario: joins after the switch
version: 1
source: the hunt, shrunk
shows: a node stays outside the Raft log for ever
holds: it joins once it has the setting
seed: 1..20
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2}
  settings: {node-timeout: 1s}
  spares: n3 n4

workload:
  - kv: clients 2  rate 30/s  keys uniform 20  mix set 1 get 1

timeline:
  - 0s: restart n1 n2 with coordination=raft
  - 2s: join n3
  - 2s: join n4 as replica of shard a
  - 5s: restart n3 n4 with coordination=raft  as mended

always:
  - at most one node serves writes of a slot

eventually:
  - within 5s of mended: all views agree

finally:
  - replicas converge

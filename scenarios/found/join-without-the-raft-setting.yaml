# Two empty nodes without `coordination: raft` join a cluster that has it.
#
# Source: scripts that add a node with the default settings.
#
# Shows: the cluster refused them, and `redis-cli --cluster add-node` waited for ever.
#
# Must hold: they follow the cluster, also after a power cut, and serve like the others.

scenario: join without the raft setting
version: 1
source: scripts that add a node with the default settings
shows: new nodes lack the setting of their cluster
holds: they run Raft, too
seed: 1..200
run: 20s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3}
  spares: n4 n5
  settings:
    node-timeout: 1s
    appendfsync: always
    coordination: raft
    n4 n5: {coordination: epoch-vote}

workload:
  - log: clients 3  rate 50/s  keys unique  mix set 1  timeout 300ms  until 16s

timeline:
  - 1s:  join n4 as replica of shard a
  - 2s:  join n5
  - 5s:  power off n4 n5  restart after 500ms
  - 8s:  rebalance slots 6000..6099 to n5 strategy immediate
  - 12s: failover n4
  - 15s: expect n4 is primary of shard a

always:
  - at most one node serves writes of a slot

finally:
  - no acknowledged write is lost
  - all views agree
  - all slots served

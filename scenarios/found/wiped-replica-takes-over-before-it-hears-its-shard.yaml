# A replica returns without its disk, and gets TAKEOVER when a node of another shard has listed the members. It had not
# heard those of its own shard yet, and emptied them.
#
# Source: a trial on real nodes.
#
# Shows: TAKEOVER at an empty node first waits for the members of its shard.
#
# Must hold: no acknowledged write is lost.

scenario: wiped replica takes over before it hears its shard
version: 1
source: a trial on real nodes
shows: TAKEOVER at an empty node first waits for the members of its shard
holds: no acknowledged write is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 2.5s: kill n5 losing disk restart after 50ms
  - 2.5s: latency n1 n2 -> n5 200ms for 2s
  - 2.56s..2.7s/10ms: admin n5 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

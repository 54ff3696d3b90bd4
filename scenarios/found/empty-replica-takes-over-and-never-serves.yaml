# A node from another shard is forced to take over, and fails before it serves.
#
# Source: the hunt, shrunk.
#
# Shows: it has replaced the old primary's data by then.
#
# Must hold: the judge puts that loss down to the takeover.

scenario: empty replica takes over and never serves
version: 1
source: the hunt, shrunk
shows: a takeover by an empty node
holds: the model explains the data
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    backlog-size: 2KiB
    voters: all

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 8194..8194 timeout 200ms mix strings 1 renames 1 transactions 1

timeline:
  - 0s:   isolate n2 for 5s
  - 4.5s: isolate n3 for 700ms
  - 4.8s: isolate n1 for 1.2s
  - 5s:   admin n2 CLUSTER REPLICATE n3
  - 5s:   power off n3 restart after 1s
  - 5s:   failover n2 takeover
  - 5s:   drop any -> n2 control 100%
  - 5.2s: pause n2 for 2s

always:
  - the data model explains every answer and the final data

# A replica gets TAKEOVER and is paused. Its primary restarts meanwhile, and takes the same epoch.
#
# Source: orrery hunt.
#
# Shows: the judge counted the forced epoch as a second election.
#
# Must hold: the replica yields, and the epoch has one server.

scenario: takeover stored after a pause
version: 1
source: orrery hunt
shows: a late TAKEOVER is no election
holds: an epoch has one winner
seed: 2674482
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
    slow-return: 1s
workload:
  - kv: clients 1 rate 15/s keys unique
timeline:
  - 1.2s:   rebalance by keys strategy off-peak window 00:00-06:00
  - 1.491s: failover n2 takeover
  - 1.492s: pause shard a for 1.208s
  - 2s:     restart n1
always:
  - at most one winner per epoch
  - at most one owner per slot and version

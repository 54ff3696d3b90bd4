# A replica is reset and met again, so it is the primary of a new shard at epoch 1. Its former
# primary loses power before it has stored that, and is replaced.
#
# Source: orrery hunt.
#
# Shows: the returning primary took that node for a second primary of its own shard, and outbid it
# with a new epoch. So it deposed its successor, and emptied the shard.
#
# Must hold: the returning primary follows its successor.

scenario: reset replica passes for a twin
version: 1
source: orrery hunt
shows: an empty primary deposes its successor
holds: it follows the successor
seed: 2830387
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1..n3, b: n4}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    voters: all
    require-full-coverage: yes
    process-evidence: no
    replica-validity: 1s
    lww-clock-ahead: 100ms
    lww-compare-every: 0s
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
workload:
  - kv:  clients 1 rate 10/s keys unique
  - big: clients 1 rate 10/s keys uniform 3 only slots 2..2 value 100kB
timeline:
  - 1s:   admin n2 CLUSTER RESET
  - 1s:   meet n2 via n4
  - 1.6s: power off n1
settle:
  at: 19.6s
always:
  - the data model explains every answer and the final data

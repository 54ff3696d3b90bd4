# A replica wins a shard, replaces the data of the old primary, and loses the shard before it serves.
#
# Source: the hunt, shrunk.
#
# Shows: under `raft` the old primary heard of the election first, and the model of the data then
# missed the failover.
#
# Must hold: the model takes the listed writes for lost in a failover.

scenario: primary that never serves
version: 1
source: the hunt, shrunk
shows: a false alarm of the model
holds: the model explains all data
seed: 803944
run: 20s

cluster:
  nodes: n1..n9
  shards: {a: n1..n3, b: n4..n6, c: n7..n9}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: async
    hash-slot-by: field
    probe-fanout: 2
    slow-window: 500ms
    read-level: all
    log-rotate-size: 16KiB
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 1ms

workload:
  - old:   clients 1 rate 2/s keys unique preload 100
  - mixed: clients 4 rate 60/s keys uniform 6 mix strings 4 large 1 retries 0
  - log:   clients 1 rate 10/s keys unique

timeline:
  - 1s:    rebalance slots 2..65 to n7 strategy immediate
  - 1.1s:  partition n1 n2 n5 n7 | n3 n6 n8 n9 for 1.2s
  - 7.4s:  partition n1..n6 n8 n9 | n7 for 800ms
  - 7.9s:  partition n1 n3 n6 n8 n9 | n2 n4 n5 n7 for 1.1s
  - 8s:    rebalance slots 2..17 to n1 strategy immediate concurrent 16384 retries 2 delayed 181ms
  - 12.5s: partition n1..n6 n8 n9 | n7 for 2.5s
  - 14.2s: cut n1 <-> n2 n6 n8 n9
  - 14.2s: cut n2 <-> n4 n9
  - 14.2s: cut n3 <-> n4 n7 n9
  - 14.2s: cut n4 <-> n8
  - 14.2s: cut n5 <-> n7 n9
  - 14.2s: cut n6 <-> n7

always:
  - the data model explains every answer and the final data

# The only elector of a new primary loses its disk during the switch to raft.
#
# Source: orrery hunt.
#
# Shows: the elector waited for a log, and the founding waited for the elector.
#
# Must hold: the nodes found the log, and the primary serves.
#
# With `coordination: raft` the result differs: there is no switch, and n1 loses the only vote with
# its disk. The shard waits for FORGET-LOST.

scenario: elector is wiped during the switch
version: 1
source: orrery hunt
shows: a wiped elector delays the switch
holds: all slots are served
seed: 1
run: 60s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    slow-threshold: 0ms
    slow-return: 3s
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - old: clients 1 rate 2/s keys unique until 35s
timeline:
  - 1s:                      kill n1 losing data restart after 1s
  - 2.003s:                  isolate n1 for 197ms
  - 2.27s:                   isolate n2
  - 4.681s:                  restart n1 with coordination=raft
  - 10s:                     kill n1 losing disk
  - 36.604s:                 restart any with coordination=raft
  - 39495ms..51995ms/2500ms: rebalance change strategy immediate
settle:
  at: 35s
eventually:
  - within 16501ms of settle: all slots served

# A replica dials its dead primary through a cut of one direction, which takes the refusal.
#
# Source: orrery hunt.
#
# Shows: the simulated network did not repeat the SYN, so the replica did not reach the restarted
# primary, which waited for it.
#
# Must hold: the connection comes up when the cut has healed.

scenario: refusal of a connection is lost
version: 1
source: orrery hunt
shows: a shard that stays stuck on a simulated connection
holds: the network repeats the SYN
seed: 1
run: 14s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    coordination: raft
    voters: all
    slow-window: 500ms
    backlog-size: 64KiB

workload:
  - kv: clients 1 rate 10/s keys unique until 5s

timeline:
  - 0s: pause n2 for 2s
  - 2s: stop n1 gracefully restart after 1s
  - 3s: cut n1 -> n2 for 1s
  - 3s: cut n2 -> n1
  - 3s: stop n2

settle:
  at: 5s

eventually:
  - within 8500ms of settle: all slots served

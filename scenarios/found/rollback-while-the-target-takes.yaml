# An operator closes a slot at its source while the target waits to take it.
#
# Source: the hunt, shrunk.
#
# Shows: the target waits for its replica before it takes the slot, and the source asks it to return
# its keys. The tool gives up, and the target imports again.
#
# Must hold: the source closes the slot only when the keys are back.

scenario: rollback while the target takes
version: 1
source: the hunt, shrunk
shows: a rollback meets the last step of a move
holds: the source waits for its keys
seed: 984231
run: 30s

cluster:
  nodes: n1 n4 n5
  shards: {a: n1, b: n4 n5}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    voters: all
    slow-return: 1s
    replica-ack: 10ms
    log-rotate-size: 64KiB

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - hot: clients 2 rate 60/s keys uniform 10 preload 10 only slots 2..2 mix set 1 get 1 del 1 timeout 300ms until 75.03s

timeline:
  - 5.33s:  migrate slots 2..17 from n1 to n4 for 10ms
  - 25s:    cut n4 -> n5 for 6.56s
  - 25.07s: migrate slots 2..2 from n4 to n1 for 20ms
  - 25.47s: admin n1 CLUSTER SETSLOT 2 STABLE

always:
  - the data model explains every answer and the final data

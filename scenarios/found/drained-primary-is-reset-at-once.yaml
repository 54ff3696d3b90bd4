# One of two primaries is drained, and gets CLUSTER RESET as soon as its last slot has left.
#
# Source: orrery hunt --reassign.
#
# Shows: the drained shard still counts as a previous voter, and has no primary that could vote. The
# other primary never gets a lease again.
#
# Must hold: the command succeeds, and all slots are served.

scenario: drained primary is reset at once
version: 1
source: orrery hunt --reassign
shows: a primary leaves its cluster before the others have stored the loss of its vote
holds: all slots are served
seed: 1..20
run: 5s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 500ms}
network:
  default: latency lognormal 5ms p99 50ms
disk:
  default: sync exp 10ms
timeline:
  - 0s: drain n2 strategy immediate concurrent 16384 as retirement
  - when retirement at 100%: admin n2 CLUSTER RESET
finally:
  - no command is refused
  - all slots served

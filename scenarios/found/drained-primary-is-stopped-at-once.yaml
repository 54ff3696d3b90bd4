# One of two primaries is drained, and gets SIGTERM as soon as its last slot has left. The
# operator then forgets it.
#
# Source: a review of the code.
#
# Shows: the drained shard still counts as a previous voter, and its primary is gone. The
# other primary never gets a lease again.
#
# Must hold: all slots are served.

scenario: drained primary is stopped at once
version: 1
source: a review of the code
shows: a primary stops before the others have stored the loss of its vote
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
  - when retirement at 100%: leave n2
finally:
  - all slots served

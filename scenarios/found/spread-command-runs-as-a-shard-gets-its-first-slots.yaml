# A new shard gets its first slots. Commands wait at the source during the hand-over, and those
# behind them in a pipeline run in the step that changes the owner.
#
# Source: a failure of the hunt.
#
# Shows: a command on a whole hash is not sent to the new shard, and misses its fields.
#
# Must hold: the command reaches all parts.

scenario: spread command runs as a shard gets its first slots
version: 1
source: a failure of the hunt
shows: a command on a whole hash is not sent to the new shard, and misses its fields
holds: the command reaches all parts
seed: 1..3
run: 3s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  slots: {a: 0..16383}
  settings: {node-timeout: 1s, appendfsync: always, hash-slot-by: field}
disk:
  default: sync exp 10ms
workload:
  - app: clients 4 rate 4000/s keys uniform 10 only slots 3300..3363 mix strings 1 hashes 2
timeline:
  - 1s: rebalance slots 3300..3363 to n3 strategy immediate
always:
  - the data model explains every answer and the final data

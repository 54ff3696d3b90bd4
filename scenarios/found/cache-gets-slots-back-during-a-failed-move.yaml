# The hand-over of a range move fails. The source writes on, and then gives the slots to the target without their
# keys.
#
# Source: a review of the code.
#
# Shows: the target serves its old copy.
#
# Must hold: the target drops the copy.

scenario: cache gets slots back during a failed move
version: 1
source: a review of the code
shows: the target serves its old copy
holds: the target drops the copy
seed: 255
run: 20s
cluster:
  nodes: n1..n3
  settings:
    node-timeout: 700ms
    appendfsync: always
    replication: cache
    slow-window: 400ms
    slow-return: 500ms
    coordination: raft
    voters: all
workload:
  - kv: clients 2 rate 60/s keys uniform 24 preload 24 only slots 0..3 mix set 2 del 1 get 5 until 15s
timeline:
  - 0s:    power off n3 restart after 2.3s
  - 2.01s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 3 NODE n2
  - 2.3s:  isolate n2 for 2.7s
  - 4.31s: isolate n2 for 2s
  - 5s:    rebalance slots 0..3 to n3 strategy immediate
  - 8.25s: isolate n2 for 2.05s
  - 8.7s:  rebalance slots 0..3 to n2 strategy immediate
settle:
  at: 11s
finally:
  - history is linearizable per key

# A small plan with two sources, which is paused, resumed and sped up. It is made for
#
#     orrery explore every-message
#
# which kills, restarts and cuts off the sender and the receiver of each of its messages, one case after the other.
#
# Must hold: whatever strikes, the plan ends as planned, and nothing is lost or left behind.
scenario: a fault at every message of a plan
version: 1
shows: a plan is lost, or stands still, when a node fails at one particular message
holds: the plan is finished, and each key is on one shard
seed: 1..200
run: 12s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: always}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - old: clients 1  rate 20/s  keys uniform 200  preload 200  mix get 1  until 8s
  - new: clients 2  rate 200/s  keys unique  mix set 1  wait 1 for 100ms  until 800ms

timeline:
  - 100ms: rebalance slots 4461..6460 to n3 strategy gradual p99 0s
  - 200ms: rebalance pause for 200ms
  - 500ms: rebalance change strategy immediate

settle:
  at: 4s

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - moves of slots are done
  - slots moved = 2000
  - no acknowledged write is lost
  - hit rate >= 100%
  - every slot has exactly one owner
  - no key is outside its shard
  - replicas converge

# Redis #3776 with a planned move: the node that took the plan from the operator dies, and then the source restarts.
# Each seed strikes at another message.
#
# Source: redis issue 3776; valkey issue 1532 (redirections that go in circles).
#
# Shows: a plan lives in the memory of one process, and stays half done when that process ends.
#
# Must hold: every member stores the plan, so it ends without an operator. Each key can be read all the time, and
# ends on one shard.
scenario: redis 3776, the coordinator of a plan dies
version: 1
source: redis 3776; valkey 1532
shows: a plan dies with the process that ran it
holds: the cluster finishes the plan by itself
seed: 1..200
run: 16s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - readers: clients 3  rate 100/s  keys uniform 900  only shard a  preload 900  mix get 1  timeout 5s

timeline:
  - 1s: rebalance slots 0..999 to n2 strategy gradual concurrent 250 keys 4000/s p99 0s via n3 n6
  - when move message 1..170: kill n3  as dies
  - when dies begins +100ms: kill n1 restart after 100ms
  - when dies begins +1s: kill n1 n2 n4 n5 restart after 100ms

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - no acknowledged write is lost
  - hit rate >= 100%
  - every slot has exactly one owner
  - no key is outside its shard
  - replicas converge
  - slots moved = 1000

naive:
  - plant plan-not-kept fails: rebalance is done

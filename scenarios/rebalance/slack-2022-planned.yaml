# Slack, 22 February 2022, with planned moves: a roll-out restarts the cache nodes one after another, while one of
# them is replaced by a spare. Each seed begins the roll-out at another message of that plan.
#
# Source: Slack Engineering, "Slack's Incident on 2-22-22".
#
# Shows: a node is replaced by an empty one, and the database pays for it.
#
# Must hold: the spare gets the slots with their keys, although source and target restart meanwhile.
scenario: slack 2022, a replacement during the roll-out
version: 1
source: Slack Engineering, "Slack's Incident on 2-22-22"
shows: a cache node is replaced by an empty spare
holds: the spare is warm when it takes over
seed: 1..200
run: 18s

cluster:
  nodes: n1..n5
  spares: n6
  use: {replication: cache}
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

store:
  db: capacity 100/s  latency exp 20ms  queue 30

workload:
  - pages: clients 4  rate 250/s  keys uniform 2000  mix get 1  preload 2000  timeout 300ms  through db

timeline:
  - 0s: join n6
  - 2s: drain n5 strategy immediate  as replace
  - when move message 1..130: kill random 1 of n5 n6 restart after 500ms  as rollout
  - when rollout begins +1s: kill n1 restart after 500ms
  - when rollout begins +2s: kill n5 restart after 500ms
  - when rollout begins +3s: kill n6 restart after 500ms
  - 14s: leave n5

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots moved <= 1.0 x minimum
  - hit rate >= 99%
  - refused fetches = 0
  - no key is lost

naive:
  - set 2s=leave n5 as replace fails: hit rate >= 99%    # the node leaves without a plan

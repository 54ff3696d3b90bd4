# Two slots move key by key, by the same machine as in `orrery rebalance`. The file is made for
#
#     orrery explore every-step
#
# which kills the tool, runs it twice, and kills, cuts off or fails over either side, at each step and message.
#
# Must hold: the slots arrive, no key is lost or left behind, and no deleted key returns.
scenario: a fault at every step of a key-by-key move
version: 1
shows: keys are lost when the tool or a node fails at one particular step
holds: the move is finished, and each key is on one shard
seed: 1..200
run: 14s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  slots: weights
  weights: {n1: 1}             # 82 slots, so that each has several keys
  settings: {node-timeout: 1s, appendfsync: always}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - writers: clients 6  rate 1000/s  keys uniform 1000  only shard a  preload 1000  mix set 40 get 40 del 20  wait 1 for 100ms  until 800ms

timeline:
  - 100ms: migrate slots 0..1 from n1 to n2    as tool

settle:
  at: 4s

always:
  - at most one node serves writes of a slot
  - no deleted key returns

finally:
  - moves of slots are done
  - slots moved >= 2
  - no acknowledged write is lost
  - every slot has exactly one owner
  - no key is outside its shard
  - replicas converge

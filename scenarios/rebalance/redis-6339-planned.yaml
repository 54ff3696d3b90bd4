# Redis #6339 with a planned move: the target dies, and never returns. Each seed kills it at another message.
#
# Source: redis issues 6339, 12336; valkey issues 245, 445.
#
# Shows: the target owns the slots before its replica has their keys, and the source has deleted them.
#
# Must hold: the replica of the target has the keys before the source gives the slots up. The plan goes on with it.
scenario: redis 6339, the target of a plan dies
version: 1
source: redis 6339, 12336; valkey 245, 445
shows: slots that were handed to a dying node lose their keys
holds: its successor gets the slots and all their keys
seed: 1..200
run: 12s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - readers: clients 3  rate 100/s  keys uniform 1000  only shard a  preload 1000  mix get 1  timeout 5s

timeline:
  - 0s: latency n2 -> n5 50ms                               # the replica of the target lags
  - 1s: rebalance slots 0..999 to n2 strategy immediate
  - when move message 1..64: power off n2
  - 2s: power off n2                                        # if there were fewer messages

variants:
  lagging: []
  deaf: 0s=drop n2 -> n5 append 100% for 2s                 # it gets no keys at all

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - failover time <= 4.5s
  - no acknowledged write is lost
  - hit rate >= 100%
  - every slot has exactly one owner
  - no key is outside its shard
  - replicas converge

naive:
  - set variant=deaf plant moved-unreplicated fails: no acknowledged write is lost

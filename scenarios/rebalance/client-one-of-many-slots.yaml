# The last of four cases of resharding that every client must survive: a pipeline has commands for several slots,
# and one of them moves.
#
# Must hold: the client repeats only the commands of that slot. If it repeated the pipeline, the increments in the
# other slots would count twice.
scenario: one of the slots of a pipeline moves
version: 1
source: Redis Cluster specification, "Redirection and resharding"
shows: commands for the slot that moved are lost among those that succeed
holds: each command of the pipeline takes effect once
seed: 1..200
run: 3s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  slots: weights
  weights: {n1: 1, n2: 400, n3: 400}   # shard a has 20 slots
  settings: {node-timeout: 1s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - app: clients 4  rate 4000/s  pipeline 16  keys uniform 64  only shard a  preload 64  mix set 1 get 1 incr 2  from 900ms  until 1500ms

timeline:
  - 1s: rebalance slots 1 to n2 strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - moves of slots are done
  - availability >= 100%
  - hit rate >= 100%
  - no acknowledged write is lost
  - history is linearizable per key
  - no increment is applied twice
  - slots moved = 1
  - redirects per request = 1

naive:
  - plant owner-unchecked fails: no acknowledged write is lost

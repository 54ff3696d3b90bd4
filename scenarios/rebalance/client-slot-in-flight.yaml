# The second of four cases of resharding that every client must survive: the slot moves while it writes.
#
# Must hold: writes follow the copy, and wait a moment during the hand-over. None is lost, and none counts twice.
scenario: a client writes to a slot that is moving
version: 1
source: Redis Cluster specification, "Redirection and resharding"
shows: the source acknowledges writes that the target never gets
holds: each write takes effect once
seed: 1..200
run: 3s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - app: clients 4  rate 2000/s  keys uniform 400  only shard a  preload 400  mix set 2 get 2 incr 1  from 900ms  until 2s

timeline:
  - 1s: rebalance slots 0..3999 to n2 strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - moves of slots are done
  - availability >= 100%
  - hit rate >= 100%
  - no acknowledged write is lost
  - history is linearizable per key
  - no increment is applied twice
  - slots moved = 4000
  - write pause <= 50ms
  - redirects per request <= 1

naive:
  - plant range-unpaused fails: no acknowledged write is lost

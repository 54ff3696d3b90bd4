# The third of four cases of resharding that every client must survive: MSET and MGET of keys with one hash tag.
#
# Shows: a tool that moves key by key splits such keys between two nodes, and neither can run the command. If the
# tool dies then, clients get TRYAGAIN until an operator repairs the slot.
#
# Must hold: the keys of a slot change their owner together, and the command is sent again as a whole.
scenario: several keys of one slot move
version: 1
source: Redis Cluster specification, "Redirection and resharding"
shows: keys of one command are on two nodes, and both refuse it
holds: the command is sent again as a whole, once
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
  - app: clients 2  rate 300/s  keys uniform 192  batch 24  only shard a  preload 192  mix set 1 get 1  timeout 500ms  from 900ms  until 1500ms

timeline:
  - 1s: rebalance slots 0..15 to n2 strategy immediate concurrent 2

always:
  - at most one node serves writes of a slot

finally:
  - moves of slots are done
  - availability >= 100%
  - hit rate >= 100%
  - no acknowledged write is lost
  - history is linearizable per key
  - slots moved = 16
  - redirects per request = 1

naive:
  - set 1s=migrate slots 0..15 from n1 to n2 for 20ms..200ms fails: availability >= 100%

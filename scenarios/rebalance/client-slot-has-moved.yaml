# The first of four cases of resharding that every client must survive: its map is old.
#
# Must hold: the old owner says MOVED, and one redirection is enough.
scenario: a client asks for a slot that has moved
version: 1
source: Redis Cluster specification, "Redirection and resharding"
shows: the old owner answers that the key does not exist
holds: the client is redirected once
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
  - app: clients 4  rate 500/s  keys uniform 400  preload 400  mix set 1 get 1  stale map  from 2s

timeline:
  - 500ms: rebalance slots 0..3999 to n2 strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - moves of slots are done
  - availability >= 100%
  - hit rate >= 100%
  - no acknowledged write is lost
  - history is linearizable per key
  - slots moved = 4000 until 2s
  - redirects per request = 1

naive:
  - plant owner-unchecked fails: hit rate >= 100%

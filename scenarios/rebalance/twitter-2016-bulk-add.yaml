# Twitter, July 2016: 115 cache shards were added at once, instead of one every 20 minutes. The hit rate fell
# from 99.8 % to 84 %, and the store behind the cache stopped answering.
#
# Source: Dan Luu and Yao Yue, "A decade of major cache incidents at Twitter". Here 7 nodes join 3, in the
# proportion of 115 to 50.
#
# Shows: most keys get a new node at the same moment, and the new nodes are empty.
#
# Must hold: slots move with their keys, few at a time, and no more than have to. The store notices nothing.
# An operator can stop the move at once, and begin again.
scenario: twitter 2016, bulk add
version: 1
source: Dan Luu and Yao Yue, "A decade of major cache incidents at Twitter"
shows: new cache nodes get their share at once and empty, and the store is overloaded
holds: the least number of slots moves, with their keys, at most 5 % at a time
seed: 1..200
run: 16s

cluster:
  nodes: n1..n3
  spares: n4..n10
  use: {replication: cache}
  settings: {node-timeout: 2s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

store:
  db: capacity 300/s  latency exp 10ms  queue 50

workload:
  - pages: clients 4  rate 400/s  keys uniform 3000  mix get 1  preload 3000  timeout 300ms  through db
  - fresh: clients 4  think 40ms  keys uniform 5000  mix get 1  timeout 300ms  through db   # the store's usual load

timeline:
  - 1s: join spares
  - 4s: rebalance strategy gradual concurrent 800 p99 0s  as grow
  - 5s: rebalance abort rollback                          as stop
  - 8s: rebalance strategy gradual concurrent 800 p99 0s  as again

always:
  - at most one node serves writes of a slot

eventually:
  - within 2s of stop: rebalance is aborted

finally:
  - rebalance is done
  - slots max/mean <= 1.001
  - slots moved <= 1.0 x minimum
  - keys moved <= 1.15 x minimum
  - slots moving <= 5%
  - slots moved = 0 between stop +1s and again
  - hit rate of pages >= 100%
  - availability >= 100%
  - store load <= 1.5x

naive:
  # all at once
  - set 8s=rebalance strategy immediate concurrent 16384 as again fails: slots moving <= 5%
  # the new nodes have their slots, and no keys
  - set timeline.+.when again ends=admin n4..n10 FLUSHALL fails: store load <= 1.5x

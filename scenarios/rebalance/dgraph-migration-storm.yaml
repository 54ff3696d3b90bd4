# Jepsen on Dgraph: all five safety bugs needed tablets that moved while the network failed.
#
# Source: Jepsen, "Dgraph 1.0.2" and "Dgraph 1.1.1". The test is shortened from five minutes to half a minute.
#
# Shows: the source of a move acknowledges inserts that the target never gets, and reads find nothing
# for keys that exist.
#
# Must hold: no insert that a replica has confirmed is lost or unreadable. Each move ends soon after the last
# fault, and leaves no copy behind.
scenario: dgraph, a storm of migrations
version: 1
source: Jepsen, "Dgraph 1.0.2" and "Dgraph 1.1.1"
shows: acknowledged inserts vanish when ranges move during partitions
holds: nothing is lost, and every move is finished or rolled back
seed: 1..200
run: 46s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - inserts: clients 4  rate 100/s  keys unique  mix set 1 get 1  wait 1 for 200ms  timeout 1s  until 34s

timeline:
  - 2s..28s/2s: rebalance 3000 random slots strategy immediate   # refused while the last plan runs
  - 4030ms..25s/4s +-40ms: isolate random 1 of primaries  for 2s  # source, target, or the node that got the plan
  - 28s: swizzle any over 4s

settle:
  at: 33s

always:
  - at most one node serves writes of a slot

eventually:
  - within 12s of settle: moves of slots are done

finally:
  - no acknowledged write is lost
  - reads stale by <= 0s
  - every slot has exactly one owner
  - no key is outside its shard
  - replicas converge
  - slots moved >= 10000

naive:
  - plant range-unpaused fails: no acknowledged write is lost

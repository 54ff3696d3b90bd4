# The owner of moving slots is killed, again and again, at moments that each seed draws anew.
#
# With `coordination: raft` the result differs: in some seeds the replica learns of the kill before the last
# write arrives, and drops that write. The ledger lists it.
scenario: source killed while slots move
version: 1
source: redis issues 1616 and 9421, slots left open for ever; the failures that every mover must survive
shows: the successor does not know that slots are half moved, and answers "no such key" for what has gone
holds: the successor goes on where the dead one stood, each key is at one end, and no key is lost

seed: 1..200
run: 60s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 1ms

workload:
  - writers: clients 12  rate 1000/s  keys uniform 20000  only shard a  preload 20000  mix set 60 get 30 del 10  timeout 5s  until 50s

timeline:
  - 2s: migrate slots 0..1199 from n1 to n2
  - 5s +-2s: kill n1    restart after 4s   as first
  - 18s +-3s: kill n4   restart after 4s   as second

settle:
  at: 45s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - no deleted key returns

eventually:
  - within 5s of settle: all views agree
  - within 5s of settle: every slot has exactly one owner
  - within 10s of settle: moves of slots are done
  - within 5s of settle: replicas converge

finally:
  - every lost write is in the ledger
  - no acknowledged write is lost

# Slots move, and with them most of the votes; in the same moment an owner is cut off.
#
# Source: Ongaro, "Consensus: Bridging Theory and Practice", section 4.3: after one change of
#   voters two majorities still share a member, after several at once they need not. Redis
#   Cluster, where a primary gets a vote with its first slot and loses it with its last, knows no
#   such rule.
#
# Shows: of nine primaries four vote (max-voters), and three of the four lose their slots while
# shard a's owner is cut off. Those who vote after them never granted it anything: nothing keeps
# them from electing a successor while the owner still has its lease from those before.
#
# Must hold: who is elected has votes from some who had one a node timeout ago. So of any majority
# that let the old owner serve one has agreed, and at most one node ever serves.

scenario: voters change hands
version: 1
source: Ongaro 2014, section 4.3
shows: new voters elect while old ones have granted a lease
holds: an election needs votes of those who voted before
seed: 1..200
run: 95s

cluster:
  nodes: n1..n18
  shards: 9 x 1 primary + 1 replica
  slots: weights
  weights: {n1: 4, n2: 4, n3: 4, n4: 4, n5: 4, n6: 4, n7: 4, n8: 4, n9: 4000}
  settings:
    node-timeout: 3s
    heartbeat: 1s
    n1: {heartbeat: 200ms}    # Shard a renews its lease more often than the voters probe it.
    n10: {heartbeat: 200ms}
    max-voters: 4             # those of the shards b, d, g and i, as long as these have slots

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - kv: clients 9  rate 100/s  keys uniform 500  mix set 50 get 40 del 10  timeout 1s  until 85s

timeline:
  - 10s: isolate primary of a                 for 8s   as first
  - 10s: migrate slots 16..32 from n2 to n9   # b, d and g are voters no more
  - 10s: migrate slots 49..64 from n4 to n9
  - 10s: migrate slots 98..113 from n7 to n9
  - 30s: isolate primary of a                 for 8s   as second
  - 30s: migrate slots 16..32 from n9 to n2   # and voters again
  - 30s: migrate slots 49..64 from n9 to n4
  - 30s: migrate slots 98..113 from n9 to n7
  - 50s: isolate primary of a                 for 8s   as third
  - 50s: migrate slots 16..32 from n2 to n9
  - 50s: migrate slots 49..64 from n4 to n9
  - 50s: migrate slots 98..113 from n7 to n9

settle:
  at: 70s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down

eventually:
  - within 6s of first:  slots of shard a served
  - within 6s of second: slots of shard a served
  - within 6s of third:  slots of shard a served
  - within 1s of settle: all slots served
  - within 5s of settle: all views agree
  - within 5s of settle: all requests succeed for 10s

finally:
  - elections >= 3
  - replicas converge
  - every lost write is in the ledger

naive:
  - plant new-voters-alone fails: at most one node serves writes of a slot

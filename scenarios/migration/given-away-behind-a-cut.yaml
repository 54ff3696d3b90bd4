# A slot is given away, and the network parts before anybody else has heard of it.
#
# Source: Redis Cluster specification, "How hash slots are propagated": a claim spreads by gossip,
#   and nobody waits for it. Ongaro and Ousterhout, "Raft", 2014, section 5.4: what a majority does
#   not know, a new leader need not know.
#
# Shows: n3 gives an empty slot to n4 just as the network parts. Its replica n9, which was out of reach for
# a while, is on the other side. There it is elected, with the slot still in its map, while n4 has
# leases that it got before the cut.
#
# Must hold: a slot that changes hands is served when a majority of the voters knows, and whoever is
# elected hears of it from them before it serves. n9 took writes to these slots for the whole cut: it
# keeps them when it hears of the gifts, and the move begins anew.

scenario: given away behind a cut
version: 1
source: Redis Cluster specification, propagation of slots
shows: an owner that only a minority knows of
holds: a majority of the voters knows of a slot's new owner before it serves
seed: 1..200
run: 60s

cluster:
  nodes: n1..n9
  shards: {a: n1 n8, b: n2, c: n3 n9, d: n4, e: n5, f: n6, g: n7}
  slots: weights
  weights: {n4: 0, n5: 0, n6: 0, n7: 0}
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 8  attached to n1..n9  rate 100/s  keys uniform 500  mix set 5 get 5  timeout 1s  until 55s
  - gifts: clients 4  attached to n1..n9  rate 50/s  keys uniform 6  mix set 8 get 2  timeout 1s  from 11s  until 29s

timeline:
  - 3s: isolate n9                              for 7s
  - 10s: partition n1 n2 n9 | n3..n8            for 20s   as cut
  - 10.5s: admin n4 CLUSTER SETSLOT 15404 NODE n4
  - 11s: migrate slots 15404 from n3 to n4
  - 10.5s: admin n5 CLUSTER SETSLOT 11277 NODE n5
  - 11s: migrate slots 11277 from n3 to n5
  - 10.5s: admin n6 CLUSTER SETSLOT 15528 NODE n6
  - 11s: migrate slots 15528 from n3 to n6
  - 10.5s: admin n7 CLUSTER SETSLOT 11401 NODE n7
  - 11s: migrate slots 11401 from n3 to n7

settle:
  at: 35s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down

eventually:
  # n1 hears from a new voter within a node timeout. If that one has voted for n8, n1 pauses to take a greater epoch.
  - within 7s of heal cut: all slots served
  - within 7s of heal cut: all views agree
  - within 6s of heal cut: all requests succeed for 10s

finally:
  - moves of slots are done
  - acknowledged writes lost of n9 = 0
  - every lost write is in the ledger

naive:
  - plant given-untold fails: at most one node serves writes of a slot

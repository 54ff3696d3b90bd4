# Four shards get their first slots, and with them a vote, while two of three old voters are away.
#
# Source: Ongaro, "Consensus: Bridging Theory and Practice", section 4.3: where several voters are
#   added at once, a majority of the old ones and one of the new need not share a member. Redis
#   Cluster, where a primary votes from its first slot on, knows no such rule.
#
# Shows: n1, n2 and n3 have all slots. n1 and n2 are cut off; before n3 notices that it is alone, an
# operator moves slots from it to four new shards. Then five of seven voters are on its side. They
# replace n1, which goes on serving with n2: two of three, as far as these know.
#
# Must hold: new voters count when those before them know of them. n1 and n2 serve, the others stop,
# and nobody is replaced.
#
# With `coordination: raft` the result differs: the voters are the same before and after the moves,
# and n1 and n2 are a minority of them. So they stop serving, and n8 takes over.

scenario: first slots behind a cut
version: 1
source: Ongaro 2014, section 4.3
shows: a minority gives itself voters until it is the majority
holds: new voters count when a majority of the old ones knows of them
seed: 1..200
run: 80s

cluster:
  nodes: n1..n8
  shards: {a: n1 n8, b: n2, c: n3, d: n4, e: n5, f: n6, g: n7}
  slots: weights
  weights: {n4: 0, n5: 0, n6: 0, n7: 0}
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 8  attached to n1..n8  rate 100/s  keys uniform 500  mix set 5 get 5  timeout 1s  until 75s

timeline:
  - 10s: partition n1 n2 | n3..n8               for 30s   as cut
  - 10.5s: migrate slots 16000 from n3 to n4
  - 10.5s: migrate slots 16001 from n3 to n5
  - 10.5s: migrate slots 16002 from n3 to n6
  - 10.5s: migrate slots 16003 from n3 to n7

settle:
  at: 45s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - at most one vote per voter and epoch
  - epochs never go down

eventually:
  - at 39s: n1 n2 serves writes
  - within 5s of heal cut: all slots served
  - within 5s of heal cut: all views agree
  - within 6s of heal cut: all requests succeed for 10s

finally:
  - moves of slots are done
  - no promotion
  - no acknowledged write is lost

naive:
  - plant new-voters-alone fails: at most one node serves writes of a slot

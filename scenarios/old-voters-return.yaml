# Three of five primaries die one after the other and are replaced; then the three come back
# together, and apart from all who know.
#
# Source: Ongaro, "Consensus: Bridging Theory and Practice", section 4.3: two majorities, of the
#   voters as they were and as they are, need not share a member. Where primaries vote, as in
#   Redis Cluster, every failover changes who votes. Alquraan et al., OSDI 2018: configuration
#   changes are among the weakest mechanisms.
#
# Shows: n2 and n3 elect a successor of n1, and die before they have written down that there is
# one. They return with n1 behind a cut. As far as the three know there are five voters, and they
# are three of them: they serve shards that have had other owners for half a minute.
#
# Must hold: who counts on new voters counts on those who elected them, and for good. The old
# majority knows that it is none; the new one serves; at most one node ever does.
#
# With `coordination: raft` the result differs: a vote does not pass to the successor of a primary.
# n1, n2 and n3 are a majority of the five voters, so no shard is served while they are dead, and
# their side serves when they return.

scenario: old voters return
version: 1
source: Ongaro 2014, section 4.3; OSDI 2018
shows: voters that were replaced are a majority of their own
holds: a change of voters is known for good to a majority of the voters before
seed: 1..200
run: 110s

cluster:
  nodes: n1..n10
  shards: 5 x 1 primary + 1 replica
  settings:
    node-timeout: 5s

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - kv: clients 10  attached to n1..n10  rate 100/s  keys unique  mix set 5 get 5  timeout 1s  until 100s

timeline:
  - 20s: kill n1
  - when n6 is promoted +1s: kill n2 n3                 as later  once
  - 40s: partition n1 n2 n3 | n4..n10                   as split
  - 41s: start n1 n2 n3
  - 75s: heal split

settle:
  at: 80s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - at most one winner per epoch
  - epochs never go down

eventually:
  - within 3s of later:      all slots served
  - at 70s:                  n1 n2 n3 refuses writes
  - within 5s of heal split: all views agree
  - within 5s of settle:     all requests succeed for 10s

finally:
  - replicas converge
  - every lost write is in the ledger

naive:
  - plant claims-forgotten fails: at most one node serves writes of a slot

# A cut between four of nine primaries and the rest, and one of the rest is cut off from three of
# them a little later.
#
# With `coordination: raft` the result differs: n1 to n4 are four of the five voters, so the shards
# that are cut off from them are not served until the cut heals.
scenario: new voters forget
version: 1
source: random faults; Ongaro 2014, section 4.3
shows: the first replica that is elected has a vote in place of its primary, but not its memory; it
  votes for a successor of the next while that one still serves
holds: who takes a seat is bound by what was granted from it

seed: 1..200
run: 50s

cluster:
  nodes: n1..n18
  shards: 9 x 1 primary + 1 replica
  settings: {node-timeout: 5s}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 18  attached to n1..n18  rate 100/s  keys unique  mix set 5 get 5  timeout 1s  until 45s

timeline:
  - 10s: cut n1..n4 <-> n5..n8 n10..n18    for 20s   as split
  - 10s: cut n1 <-> n9                     for 20s
  - 12s: cut n2..n4 <-> n9                 for 18s

settle:
  at: 35s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 10s of split: all slots served
  - within 5s of settle: all views agree
  - within 5s of settle: all requests succeed for 5s

finally:
  - replicas converge
  - every lost write is in the ledger

naive:
  - plant winners-forget fails: at most one node serves writes of a slot

# The primary dies, and the only replica that reaches a majority has missed fifteen seconds.
#
# Source: found by reading the rules of the vote; the same family as redis 12570.
#
# Shows: n2, n4 and n5 have all that n3 acknowledged, and hear nobody but n1, which was away. They voted
# for n1, copied it, and dropped fifteen seconds of writes that each of them had.
#
# Must hold: who has newer data and may succeed does not vote for older data. When the cut is over, one
# of the three is elected, and what was acknowledged is there.

scenario: newer data wins
version: 1
source: found by reading the rules of the vote
shows: voters drop writes that they have, for a copy that was away
holds: the shard goes to the newest data that its voters know of
seed: 1..200
run: 60s

cluster:
  nodes: n1..n5
  shards: {a: n3 n1 n2 n4 n5}
  voters: all
  settings: {node-timeout: 5s}

workload:
  - kv: clients 5  attached to n1..n5  rate 100/s  keys unique  mix set 1  timeout 1s  until 25s

timeline:
  - 10s: isolate n1                       for 15s
  - 25s: isolate n3                       for 30s  as gone
  - 25s: cut n2 n4 n5 <-> n2 n4 n5        for 15s  as apart

eventually:
  - within 8s of end of apart: slots of shard a served
  - at 59s: replicas converge

finally:
  - no promotion of n1
  - lost writes were acknowledged between gone -200ms and gone +5.5s
  - every lost write is in the ledger

naive:
  - plant older-data-win fails: no promotion of n1

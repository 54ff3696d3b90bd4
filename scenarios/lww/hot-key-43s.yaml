# One key is written on both sides of a cut for 43 seconds.
#
# The clocks differ by up to 200 ms, which is longer than the time between two writes. With the
# wall clock alone, a write would lose to the one that it replaces.
#
# Must hold: no request fails, the last write wins, and the writes of the other side are listed.

scenario: one hot key on both sides for 43 s
version: 1
shows: hundreds of writes are overwritten in silence
holds: both sides serve, all end equal, and the losers are listed
seed: 1..200
run: 53s

cluster:
  nodes: n1..n3
  shards:
    a: n1 n2 n3
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s

clocks:
  default: skew uniform -100ms 100ms

workload:
  - hot: clients 3  pinned to n1..n3  rate 30/s  keys one  shared  mix set 2 get 1  until 45s

timeline:
  - 2s:  partition n1 | n2 n3   as cut
  - 45s: heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 5s of heal cut: lww replicas are equal

finally:
  - the last write wins
  - availability >= 100%
  - conflicts >= 200
  - every lost write is in the ledger

naive:
  - plant ledger-silent fails: every conflict is listed
  - plant wall-clock-only fails: no stamp repeats or goes back

# A member comes back with an empty disk, while another one is cut off.
#
# n1 has forgotten its data, its stamps and its share of each counter. n3 has missed the last
# writes and deletes of n1, which now only n2 has.
#
# Must hold: n1 gets everything back, gives no stamp twice, and counts on beside its old share. n3
# gets the writes of n1 although n1 cannot repeat them.

scenario: a lost disk
version: 1
shows: an empty member counts from nothing, and overwrites the counters
holds: it is rebuilt; nothing that a second member had is lost
seed: 1..200
run: 24s

cluster:
  nodes: n1..n3
  shards:
    a: n1 n2 n3
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s

workload:
  - before: clients 3  pinned to n1..n3  rate 60/s  keys uniform 40  shared  preload 40  mix set 3 del 2 incr 3  until 6s
  - later:  clients 3  pinned to n1..n3  rate 20/s  keys uniform 40  shared  mix set 1 get 3 incr 3  retries 0  from 8s  until 18s

timeline:
  - 3s:  partition n1 n2 | n3   as cut
  - 7s:  kill n1 losing disk  restart after 1s
  - 13s: heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 7s of heal cut: lww replicas are equal

finally:
  - lww replicas are equal
  - the last write wins
  - rebuilds >= 1
  - every lost write is in the ledger
  - no increment is applied twice

naive:
  - plant counts-overwrite fails: every lost write is in the ledger

# One side of a cut deletes keys, and the other side writes them.
#
# A delete is a write with a stamp. It must be kept for as long as the cut lasts: without it, an
# earlier write of the other side would win, and nobody would know.
#
# Must hold: the later of the two wins, the other is listed, and the deletes go once all members
# have them.

scenario: delete against write
version: 1
shows: an earlier write survives a delete that was dropped too soon
holds: the later one wins, the other is listed, and then the deletes go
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
  - writers:  clients 2  pinned to n2 n3  rate 20/s  keys uniform 100  shared  preload 100  mix set 1 get 1  until 11s
  - deleters: clients 1  pinned to n1     rate 20/s  keys uniform 100  shared  mix del 1 get 1  until 11s

timeline:
  - 2s:  partition n1 | n2 n3   as cut
  - 11500ms: expect tombstones >= 20
  - 12s: heal cut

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
  - conflicts >= 5
  - availability >= 100%
  - every lost write is in the ledger
  - tombstones = 0

naive:
  - plant deletes-go-early fails: the last write wins
  - plant ledger-silent fails: every conflict is listed

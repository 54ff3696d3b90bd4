# One clock is five minutes fast, and is then set back.
#
# A running node ignores a step of its host's clock, so n3 restarts with the wrong time while it
# is cut off. It stamps its writes five minutes ahead. If the wall clock alone decided, nobody
# could overwrite these keys for five minutes.
#
# Must hold: the others refuse these stamps, n3 gives new ones, and every later write wins. None
# of the keys that only n3 wrote is lost.

scenario: a clock five minutes fast, then set back
version: 1
shows: writes from the future cannot be overwritten
holds: their stamps are refused and replaced; later writes win
seed: 1..200
run: 22s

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
  - all:   clients 3  pinned to n1..n3  rate 40/s  keys uniform 30  shared  mix set 6 get 3 del 1  until 19s
  - alone: clients 1  pinned to n3      rate 10/s  keys unique  until 19s

timeline:
  - 2s:  partition n1 n2 | n3       as cut
  - 3s:  stop n3  restart after 1s
  - 3500ms: clock n3 wall jump +5m
  - 8s:  heal cut
  - 15s: clock n3 wall jump -5m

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
  - refused stamps >= 1
  - writes lost of alone = 0
  - no acknowledged write is lost after 14s
  - every lost write is in the ledger

naive:
  - plant wall-clock-only fails: the last write wins
  - plant wall-clock-only fails: no stamp repeats or goes back

# One side of a cut deletes sessions, and the other side extends them.
#
# If a new expiry travelled as a write of the whole value, it would undo an earlier delete: a user
# who has logged out is logged in again. Other keys expire during the cut on one side, and are
# deleted or written anew on the other.
#
# Must hold: a new expiry brings nothing back, and all members end with the same expiries.

scenario: expiry against delete
version: 1
shows: extending a key undoes its delete
holds: an expiry changes no value, and all members agree on it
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
  - logins:   clients 1  pinned to n2  rate 5/s   keys uniform 80  shared  preload 80  ttl 4s..60s  until 9s
  - logouts:  clients 1  pinned to n1  rate 10/s  keys uniform 80  shared  mix del 1  until 9s
  - visitors: clients 1  pinned to n3  rate 40/s  keys uniform 80  shared  mix expire 1 get 1  ttl 1s..60s  until 9s

timeline:
  - 1s:  partition n1 | n2 n3   as cut
  - 10s: heal cut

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
  - every lost write is in the ledger

naive:
  - plant expiry-rewrites fails: no deleted key returns

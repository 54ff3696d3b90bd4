# A member is away for longer than deletes are kept.
#
# n1 and n2 stop waiting for n3 and drop their deletes. n3 still has these keys. To a plain
# comparison they look like keys that the others lack.
#
# Must hold: n3 is rebuilt and brings nothing back. The writes and increments that it has accepted
# meanwhile are kept.

scenario: away for longer than deletes are kept
version: 1
shows: a member that returns late brings deleted keys back
holds: it is rebuilt, and keeps only what it wrote meanwhile
seed: 1..200
run: 26s

cluster:
  nodes: n1..n3
  shards:
    a: n1 n2 n3
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s
    lww-absent-max: 5s
    backlog-size: 2kB

workload:
  - deleters: clients 2  pinned to n1 n2   rate 30/s  keys uniform 100  preload 100  mix del 3 set 1  until 6s
  - alone:    clients 1  pinned to n3      rate 5/s   keys unique  until 15s
  - counters: clients 3  pinned to n1..n3  rate 10/s  keys uniform 5  shared  mix incr 1  until 15s

timeline:
  - 1s:  partition n1 n2 | n3   as cut
  - 16s: heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 6s of heal cut: lww replicas are equal

finally:
  - rebuilds >= 1
  - the last write wins
  - no acknowledged write is lost
  - no increment is applied twice
  - tombstones = 0

naive:
  - plant no-rebuild fails: no deleted key returns

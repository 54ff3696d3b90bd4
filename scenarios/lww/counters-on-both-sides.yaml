# Both sides of a cut count, and a member of each side restarts meanwhile.
#
# If an increment travelled as its result, the last one would overwrite all increments of the
# other side. Clients do not repeat an increment whose answer is missing, since it could count
# twice.
#
# Must hold: each acknowledged increment counts exactly once, and none is a conflict.

scenario: counters on both sides of a cut and a restart
version: 1
shows: the increments of one side overwrite those of the other
holds: each acknowledged increment counts once
seed: 1..200
run: 20s

cluster:
  nodes: n1..n3
  shards:
    a: n1 n2 n3
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s
    appendfsync: always

workload:
  - counters: clients 3  pinned to n1..n3  rate 60/s  keys uniform 40  shared  mix incr 1  retries 0  timeout 300ms  until 16s

timeline:
  - 2s:  partition n1 | n2 n3   as cut
  - 5s:  kill n1       restart after 1s
  - 7s:  power off n2  restart after 1s
  - 12s: heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 6s of heal cut: lww replicas are equal

finally:
  - no acknowledged write is lost
  - no increment is applied twice
  - conflicts = 0
  - availability >= 100% between 10s and 16s

naive:
  - plant counts-overwrite fails: no acknowledged write is lost

# A repair reads keys before they are deleted, and delivers them long after.
#
# n1 has missed writes, and fetches them slowly from n2. The messages from n2 are then held up,
# with values in them. Meanwhile clients delete these keys at n1.
#
# Must hold: n1 still has the deletes when the old values arrive, since n2 has not confirmed them.

scenario: a repair that straddles a delete
version: 1
shows: values that were read before a delete arrive after it is dropped
holds: a delete stays until every member has confirmed it
seed: 1..200
run: 30s

cluster:
  nodes: n1 n2
  shards:
    a: n1 n2
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s
    lww-compare-rate: 4kB
    backlog-size: 2kB

workload:
  - writer:  clients 1  pinned to n2  rate 100/s  keys uniform 60  shared  value 300B  from 1s  until 3s
  - deleter: clients 1  pinned to n1  rate 100/s  keys uniform 60  shared  mix del 1  from 8s  until 9s

timeline:
  - 500ms: stop n1  restart after 3s
  - 7s:    hold n2 -> n1   as jam
  - 7500ms: hold n1 -> n2  for 6s
  - 11500ms: release jam

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - at 24s: lww replicas are equal

finally:
  - the last write wins
  - no acknowledged write is lost
  - tombstones = 0

naive:
  - plant deletes-go-early fails: the last write wins

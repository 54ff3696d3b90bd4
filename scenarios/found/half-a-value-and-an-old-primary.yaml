# A new primary dies in the middle of a large value. When it is back, the old primary has a
# greater offset, of a history that the failover has ended.
#
# Must hold: the primary serves without waiting for the full copy. That copy begins only when
# the primary has given up the half value, which is a write.
scenario: half a value and an old primary
version: 1
source: orrery hunt
shows: a primary and its full copy wait for each other for ever
holds: the primary serves, and the old primary lists its lost writes
seed: 1..200
run: 8s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, piece-size: 64B}

workload:
  - big: clients 1  rate 20/s  keys uniform 5  value 100kB  until 3s

timeline:
  - 0s: partition n2 | n1  for 2s
  - 2s: stop n1  restart after 2s
  - 3s: stop n2  restart after 2s

eventually:
  - within 2s of 5s: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger

# A slot is half moved when its owner dies, and a third shard takes it. The replica of that shard hears of this when
# the old owner runs again. After its election it did not search for the moved keys.
#
# Source: a review of the code.
#
# Shows: a replica that gains a slot without a move searches, unless it has followed its primary since.
#
# Must hold: the moved key is served.

scenario: replica of a taker hears of the slot late
version: 1
source: a review of the code
shows: a replica that gains a slot without a move searches, unless it has followed its primary since
holds: the moved key is served
seed: 1
run: 32s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 1s, appendfsync: always, replica-validity: 60s}
timeline:
  - 1s: expect n1 answers SET {f}k moved
  - 1s: expect n3 answers SET {c}k 1
  - 1.2s: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 1.4s: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 1.9s: isolate n4 for 14s
  - 1.9s: pause n4 for 14.1s
  - 2s: kill n1 restart after 4s
  - 4.5s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 4.55s: power off n3
  - 30s: expect n4 answers GET {f}k -> moved
finally:
  - no key is outside its shard

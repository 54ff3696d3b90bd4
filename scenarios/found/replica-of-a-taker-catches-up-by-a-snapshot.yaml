# A slot is half moved when its owner dies, and a third shard takes it. The replica of that shard gets this change in
# a snapshot of the Raft log, when the old owner runs again. After its election it did not search for the moved keys.
#
# Source: a review of the code.
#
# Shows: a node that has missed the entry searches.
#
# Must hold: the moved key is served.

scenario: replica of a taker catches up by a snapshot
version: 1
source: a review of the code
shows: a node that has missed the entry searches
holds: the moved key is served
seed: 1
run: 32s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always, replica-validity: 60s}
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
  - 7s..11s/20ms: admin n5 CLUSTER BUMPEPOCH
  - 7.01s..11.01s/20ms: admin n6 CLUSTER BUMPEPOCH
  - 13s: restart n1 n2 n5 n6
  - 30s: expect n4 answers GET {f}k -> moved
finally:
  - no key is outside its shard

# A slot is half moved when its owner dies, and a third node takes it. That node restarts before it applies its own
# entry, and the old owner runs again by then. It did not search for the moved keys.
#
# Source: a review of the code.
#
# Shows: a node that has missed the entry searches.
#
# Must hold: the moved key is served.

scenario: taker restarts before it applies its entry
version: 1
source: a review of the code
shows: a node that has missed the entry searches
holds: the moved key is served
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET {f}k moved
  - 1s: expect n3 answers SET {c}k 1
  - 1.2s: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 1.4s: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 2s: kill n1 restart after 4s
  - 4.5s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 4.518s: kill n3 restart after 4s
  - 20s: expect owner of slot 3168 answers GET {f}k -> moved
finally:
  - no key is outside its shard

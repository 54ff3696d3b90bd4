# A shard takes a half-moved slot from a dead owner. Its replica is cut off for less than a node timeout, and hears of
# the return of that owner before it hears of the claim. It was then elected, and never searched for the moved keys.
#
# Source: a review of the code.
#
# Shows: a replica searches for moved keys after any gain of slots that no move explains.
#
# Must hold: the new primary has the moved key.

scenario: replica of a taker is cut off for a moment
version: 1
source: a review of the code
shows: a replica searches for moved keys after any gain of slots that no move explains
holds: the new primary has the moved key
seed: 3
run: 40s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 5s, appendfsync: always}
network:
  default: latency 10ms
timeline:
  - 1s: expect n1 answers SET {f}k moved
  - 1s: expect n3 answers SET {c}k 1
  - 1.2s: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 1.4s: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 2s: kill n1 restart after 9s
  - 10s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 10025ms: isolate n4 for 2s
  - 10.5s: kill n3
  - 38s: expect n4 answers GET {f}k -> moved
finally:
  - no key is outside its shard

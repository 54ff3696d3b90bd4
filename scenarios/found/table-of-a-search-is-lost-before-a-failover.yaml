# A shard takes a half-moved slot from a dead owner. The table that tells the replica of the search for moved keys is
# lost, and an operator fails over at once.
#
# Source: a review of the code.
#
# Shows: a replica that lacks its primary's table searches by itself, also after a failover with consent.
#
# Must hold: the new primary has the moved key.

scenario: table of a search is lost before a failover
version: 1
source: a review of the code
shows: a replica that lacks its primary's table searches by itself, also after a failover with consent
holds: the new primary has the moved key
seed: 1
run: 22s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 1s, appendfsync: always, replica-validity: 60s}
network:
  default: latency 10ms
timeline:
  - 1s: expect n1 answers SET {f}k moved
  - 1s: expect n3 answers SET {c}k 1
  - 1.2s: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 1.4s: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 2s: kill n1 restart after 12s
  - 6s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 6015ms: drop n3 -> n4 data 100% for 400ms
  - 6100ms: admin n4 CLUSTER FAILOVER
  - 20s: expect n4 answers GET {f}k -> moved

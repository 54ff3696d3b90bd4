# A client queues FLUSHALL and discards it while its node searches for moved keys. The node then restarts.
#
# Source: a review of the code.
#
# Shows: only a flush that runs gives up the moved keys.
#
# Must hold: the moved key comes back.

scenario: discarded flush during a search
version: 1
source: a review of the code
shows: only a flush that runs gives up the moved keys
holds: the moved key comes back
seed: 5
run: 45s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3, d: n5 n4, e: n6}
  settings: {node-timeout: 2s, appendfsync: always}
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1200ms: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1600ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 2000ms: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 3000ms: kill n1 restart after 10s
  - 4000ms: kill n2 restart after 28s
  - 8000ms: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 19s: expect n3 answers MULTI, FLUSHALL -> QUEUED, DISCARD
  - 22s: restart n3
  - 43s: expect owner of slot 3168 answers GET {f}k -> moved

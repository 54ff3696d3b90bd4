# The replica of a cache was `async`, and has become a cache while its primary was down. The primary must not keep on
# its disk that a mate has lasting data.
#
# Source: a review of the code.
#
# Shows: a cache forgets that a mate was none.
#
# Must hold: its moves do not wait for a silent replica.

scenario: cache restarts after its mate has become one
version: 1
source: a review of the code
shows: a cache forgets that a mate was none
holds: its moves do not wait for a silent replica
seed: 1
run: 24s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: cache, n4: {replication: async, failover: no}}
timeline:
  - 2s: stop n1
  - 2.1s: restart n4 with replication=cache
  - 3s: restart n1
  - 9s: isolate n4
  - 13s: restart n1
  - 16s: expect n1 answers SET {06S}d old
  - 17s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 17.5s: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 20s: admin n1 MIGRATE 10.0.0.2 7000 {06S}d 0 1000
  - 21s: expect n1 answers GET {06S}d -> ASK
finally:
  - no command is refused
  - every slot is served

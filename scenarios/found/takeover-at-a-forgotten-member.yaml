# A forgotten replica accepted TAKEOVER, and replaced the primary with old data when it was admitted again.
#
# Source: the hunt.
#
# Shows: a forgotten node refuses TAKEOVER.
#
# Must hold: no write is lost.

scenario: takeover at a forgotten member
version: 1
source: the hunt
shows: a forgotten node refuses TAKEOVER
holds: no write is lost
run: 25s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 2s, appendfsync: always, voters: all}
  witnesses: w1 w2
workload:
  - all: clients 2 rate 40/s keys uniform 60 mix set 3 del 1 get 1
timeline:
  - 2s: forget n2 on n1 w1 w2
  - 6s: expect n2 answers CLUSTER FAILOVER TAKEOVER -> ERR
  - 15s: meet n2 via n1
finally:
  - no acknowledged write is lost

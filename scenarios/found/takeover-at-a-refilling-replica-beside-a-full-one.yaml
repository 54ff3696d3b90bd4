# A replica has lost its disk, and has copied a part of the data when the primary dies. It accepted TAKEOVER, although
# another replica had all data.
#
# Source: a review of the code.
#
# Shows: the command is refused there, and works at the full replica.
#
# Must hold: no acknowledged write is lost.

scenario: takeover at a refilling replica beside a full one
version: 1
source: a review of the code
shows: the command is refused there, and works at the full replica
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 5s, failover: no}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..99 mix set 1 value 4kB until 2s
timeline:
  - 2.5s: bandwidth n1 -> n2 2Mbit for 10s
  - 2.5s: kill n2 losing data restart after 50ms
  - 3.9s: kill n1
  - 5s: admin n2 CLUSTER FAILOVER TAKEOVER
  - 6s: admin n5 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

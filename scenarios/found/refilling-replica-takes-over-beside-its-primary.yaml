# A replica has lost its data, and gets TAKEOVER when a part of the backlog has arrived. The primary then dropped the
# other keys.
#
# Source: a review of the code.
#
# Shows: TAKEOVER is refused until a replica has caught up with a primary that answers.
#
# Must hold: no acknowledged write is lost.

scenario: refilling replica takes over beside its primary
version: 1
source: a review of the code
shows: TAKEOVER is refused until a replica has caught up with a primary that answers
holds: no acknowledged write is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..99 mix set 1 value 4kB until 2s
timeline:
  - 2.5s: bandwidth n1 -> n2 2Mbit for 5s
  - 2.5s: kill n2 losing data restart after 50ms
  - 4s: admin n2 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

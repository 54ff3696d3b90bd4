# A replica has lost its data, and gets TAKEOVER before its copy has arrived. The primary then copied the empty node.
#
# Source: a review of the code.
#
# Shows: TAKEOVER is refused while a primary with data answers.
#
# Must hold: no acknowledged write is lost.

scenario: empty replica takes over beside its primary
version: 1
source: a review of the code
shows: TAKEOVER is refused while a primary with data answers
holds: no acknowledged write is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 2.5s: drop n1 -> n2 data 100% for 1s
  - 2.5s: kill n2 losing data restart after 50ms
  - 3s: admin n2 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

# A primary dies, and an operator sends TAKEOVER to a replica that has lost its data. The full replica then copied the
# empty one.
#
# Source: a review of the code.
#
# Shows: TAKEOVER is refused while a replica with data answers.
#
# Must hold: no acknowledged write is lost.

scenario: empty replica takes over beside a full one
version: 1
source: a review of the code
shows: TAKEOVER is refused while a replica with data answers
holds: no acknowledged write is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 2.5s: kill n1
  - 2.5s: kill n5 losing data restart after 50ms
  - 2.7s: admin n5 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

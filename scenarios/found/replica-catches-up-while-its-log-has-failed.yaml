# A replica that has lost its data catches up in memory only, restarts, and gets FAILOVER FORCE. It replaced its
# healthy primary with a part of the keys.
#
# Source: a review of the code.
#
# Shows: a copy counts as whole only when the disk has it.
#
# Must hold: no write is lost.

scenario: replica catches up while its log has failed
version: 1
source: a review of the code
shows: a copy counts as whole only when the disk has it
holds: no write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..99 mix set 1 value 4kB until 2s
timeline:
  - 2.5s: bandwidth n1 -> n2 4Mbit for 1800ms
  - 2.5s: kill n2 losing data restart after 50ms
  - 3.7s: disk full n2 for 100ms
  - 3.8s: disk full n2 at snapshots for 2200ms
  - 5.9s: bandwidth n1 -> n2 200kbit for 10s
  - 6s: kill n2 restart after 10ms
  - 6030ms: admin n2 CLUSTER FAILOVER FORCE
finally:
  - no acknowledged write is lost

# A replica catches up after it has lost its data, loses the unsynced part in a crash, and gets FAILOVER FORCE. It
# replaced its healthy primary with a part of the keys.
#
# Source: a review of the code.
#
# Shows: a replica syncs its copy when that is complete.
#
# Must hold: no write is lost.

scenario: power cut just after a refill
version: 1
source: a review of the code
shows: a replica syncs its copy when that is complete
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
  - 4.35s: bandwidth n1 -> n2 200kbit for 10s
  - 4400ms: kill n2 losing unsynced restart after 10ms
  - 4430ms: admin n2 CLUSTER FAILOVER FORCE
finally:
  - no acknowledged write is lost

# A replica restarts while it gets its first data, and then gets FAILOVER FORCE. It replaced its healthy primary with
# a few keys.
#
# Source: a review of the code.
#
# Shows: a replica stores that its copy is partial.
#
# Must hold: the command is refused.

scenario: force at a replica that restarted while refilling
version: 1
source: a review of the code
shows: a replica stores that its copy is partial
holds: the command is refused
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..99 mix set 1 value 4kB until 2s
timeline:
  - 2951ms: kill n2 restart after 10ms
  - 2.5s: bandwidth n1 -> n2 2Mbit for 10s
  - 2.5s: kill n2 losing data restart after 50ms
  - 3.5s: admin n2 CLUSTER FAILOVER FORCE
finally:
  - no acknowledged write is lost

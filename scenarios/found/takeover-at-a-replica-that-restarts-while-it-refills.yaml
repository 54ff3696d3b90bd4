# A replica has lost its disk, copies a part of the data, and restarts. It no longer knew that its copy was
# incomplete, and accepted TAKEOVER while its primary was healthy.
#
# Source: a review of the code.
#
# Shows: the command is refused.
#
# Must hold: no acknowledged write is lost.

scenario: takeover at a replica that restarts while it refills
version: 1
source: a review of the code
shows: the command is refused
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..99 mix set 1 value 4kB until 2s
timeline:
  - 2.5s: bandwidth n1 -> n2 2Mbit for 10s
  - 2.5s: kill n2 losing data restart after 50ms
  - 3.8s: kill n2 restart after 50ms
  - 4.2s: admin n2 CLUSTER FAILOVER TAKEOVER
finally:
  - no acknowledged write is lost

# A primary and its fuller replica lose power. The primary is forgotten, and joins another shard. Its heartbeats there
# must not prolong the wait for the fuller replica.
#
# Source: a review of the code.
#
# Shows: the wait for a fuller replica ends after two node timeouts.
#
# Must hold: the shard is served again.

scenario: forgotten primary joins another shard
version: 1
source: a review of the code
shows: the wait for a fuller replica ends after two node timeouts
holds: the shard is served again
seed: 1
run: 150s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 15s}
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 100B
timeline:
  - 32s: cut n1 <-> n5 for 8s
  - 39s: power off n2
  - 39s: power off n1 losing data restart after 11s
  - 45s: forget n1 on n3
  - 51s: admin n1 CLUSTER RESET
  - 52s: meet n1 via n3
  - 53s: admin n1 CLUSTER REPLICATE n3
finally:
  - no command is refused
  - unavailable time of log <= 45s

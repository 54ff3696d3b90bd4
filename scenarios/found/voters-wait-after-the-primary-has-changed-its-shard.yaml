# A primary loses its data, is forgotten, and joins another shard, while its fuller replica is cut off. The voters then
# stopped waiting for that replica.
#
# Source: a review of the code.
#
# Shows: the wait for a fuller replica counts from the last word of the primary.
#
# Must hold: no acknowledged write is lost.

scenario: voters wait after the primary has changed its shard
version: 1
source: a review of the code
shows: the wait for a fuller replica counts from the last word of the primary
holds: no acknowledged write is lost
seed: 1
run: 90s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 15s}
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 100B wait 1 for 200ms timeout 500ms from 30s until 39s
timeline:
  - 36s: cut n1 -> n5 for 4s
  - 39s: isolate n2 for 17s
  - 39s: power off n1 losing data restart after 11s
  - 45s: forget n1 on n3
  - 51s: admin n1 CLUSTER RESET
  - 52s: meet n1 via n3
  - 53s: admin n1 CLUSTER REPLICATE n3
finally:
  - no command is refused
  - no acknowledged write is lost

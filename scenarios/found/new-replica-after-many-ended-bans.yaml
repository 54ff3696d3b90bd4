# Voters remember ended bans in a mask of 64 bits. After many replacements they took every new replica for a forgotten
# one that had returned, and refused it for the least lag.
#
# Source: a review of the code.
#
# Shows: a replica that has caught up since it joined is elected like any other.
#
# Must hold: the shard is served.

scenario: new replica after many ended bans
version: 1
source: a review of the code
shows: a replica that has caught up since it joined is elected like any other
holds: the shard is served
seed: 1
run: 140s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, forget: 5s}
workload:
  - u: clients 4 rate 100/s keys uniform 100 mix set 5 timeout 100ms from 120s until 130s
chaos:
  during: 2s..102s
  every: 500ms
  pick:
    - kill n4 losing id restart after 50ms
timeline:
  - 105s: forget old ids on n1 n2 n3 n5 n6
  - 120s: kill n4 losing id restart after 50ms
  - 124s: cut n1 -> n4
  - 124800ms: kill n1
finally:
  - all slots served

# A primary restarts with another `voters` while a member cannot store its map of slots.
#
# Source: a review of the code.
#
# Shows: the primary waits for ever for that member to show the same map.
#
# Must hold: the primary serves.

scenario: voters change beside a full disk
version: 1
source: a review of the code
shows: the primary waits for ever for that member to show the same map
holds: the primary serves
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 1s: disk full n5
  - 2s: admin n3 CLUSTER DELSLOTS 16000
  - 3s: admin n1 CLUSTER ADDSLOTS 16000
  - 5s: kill n1
  - 5010ms: start n1 with voters=primaries
  - 25s: expect owner of slot 0 answers SET {06S}k x -> OK

# Two members of lww are forgotten in turn while the third is down.
#
# Source: a trial of removing nodes.
#
# Shows: the second had the last copy of the first one's writes, and took them along.
#
# Must hold: the second FORGET is refused.

scenario: lww forget of the last holder
version: 1
source: a trial of removing nodes
shows: a member may have the last copy of another's writes
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n9
  shards: 3 x 1 primary + 2 replicas
  settings: {replication: lww, voters: all, node-timeout: 1s}
workload:
  - log: clients 2 pinned to n4 rate 50/s keys unique only slots 0..9 mix set 1 from 2s until 3s
timeline:
  - 1s: stop n7 gracefully  restart after 9s
  - 4s: forget n4 on n2
  - 5s: forget n1 on n2
finally:
  - acknowledged writes lost = 0

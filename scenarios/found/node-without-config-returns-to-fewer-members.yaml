# A member of an lww shard loses its list of members. While it is down, another member is removed,
# and its ban ends.
#
# Source: a directed search.
#
# Shows: the node can never find all members that it has stored.
#
# Must hold: it believes a member that has seen the cluster shrink.

scenario: node without config returns to fewer members
version: 1
source: a directed search
shows: the node can never find all members that it has stored
holds: it believes a member that has seen the cluster shrink
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1..n4}
  seeds: n1
  settings: {node-timeout: 500ms, replication: lww, forget: 1s}
timeline:
  - 1s: kill n2 losing config restart after 9s
  - 1s: kill n4
  - 3s: forget n4 on n1
  - 13s: expect n2 answers SET b x -> OK

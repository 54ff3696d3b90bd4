# An lww member restarts without its list of the other nodes, and hears nothing from its mate for a
# while.
#
# Source: a directed search.
#
# Shows: it drops the deletes that it keeps for that mate, and later lists its writes as late.
#
# Must hold: every conflict is listed, and no other.

scenario: lww member without config drops deletes
version: 1
source: a directed search
shows: it drops the deletes that it keeps for that mate, and later lists its writes as late
holds: every conflict is listed, and no other
seed: 1
run: 10s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, replication: lww}
workload:
  - sites: clients 1 asks any member rate 10/s keys unique mix set 3 get 2 del 1
timeline:
  - 1s: hold n1 -> any for 4s
  - 1s: kill n2 losing config restart after 0s
always:
  - at most one node serves writes of a slot
  - every conflict is listed

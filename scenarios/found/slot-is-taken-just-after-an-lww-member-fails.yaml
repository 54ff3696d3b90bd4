# A node has missed that another shard runs lww, and takes a slot just after that shard is declared failed. The voters
# confirmed it before their probes had the flag of lww.
#
# Source: a review of the code.
#
# Shows: a voter tells of a failed lww member at once.
#
# Must hold: one node serves.

scenario: slot is taken just after an lww member fails
version: 1
source: a review of the code
shows: a voter tells of a failed lww member at once
holds: one node serves
seed: 3
run: 50s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 10s}
timeline:
  - 1s: cut n1 <-> n2 for 29s
  - 20s: admin n1 CONFIG SET active-replica yes
  - 30s: kill n1 restart after 8s
  - 30.5s: admin n2 CLUSTER SETSLOT 300 NODE n2
  - 37s: isolate n1 for 10s
always:
  - at most one node serves writes of a slot

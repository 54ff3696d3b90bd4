# n2 is cut off. A power cut takes what n1 had learned about the slots of n2. Just after its restart, n1
# is told to add one of them.
#
# Source: a directed search.
#
# Shows: n1 presumes that it has a majority, and its claim later takes the slot from n2.
#
# Must hold: n1 changes no slots before it has compared its map, or has found the others silent.

scenario: restarted node adds a slot of a silent owner
version: 1
source: a directed search
shows: n1 presumes that it has a majority, and its claim later takes the slot from n2
holds: n1 changes no slots before it has compared its map, or has found the others silent
seed: 2
run: 4s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 1s, voters: all}
network:
  default: latency exp 10ms
timeline:
  - 0s:    isolate n2 for 2s
  - 700ms: power off n1 restart after 0s
  - 1s:    admin n1 CLUSTER ADDSLOTS 10972
  - 1s:    admin n1 CLUSTER SETSLOT 10973 NODE n1
always:
  - at most one owner per slot and version

# One of two voters restarts behind a cut, before it has stored the slots of the other. An operator
# tells it to forget that one.
#
# Source: orrery hunt --owners.
#
# Shows: it takes the other for a node without slots that answers, and becomes a majority alone.
#
# Must hold: at most one owner per slot and version.

scenario: restarted voter forgets the other owner
version: 1
source: orrery hunt --owners
shows: it takes the other for a node without slots that answers, and becomes a majority alone
holds: at most one owner per slot and version
seed: 1
run: 4s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 500ms, voters: all}
network:
  default: latency normal 5ms 1ms
timeline:
  - 0s:    cut n1 <-> n2
  - 400ms: restart n2
  - 700ms: forget n1 on n2
  - 1s:    admin n2 CLUSTER SETSLOT 4 NODE n2
  - 1.2s:  restart n2 with voters=primaries
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

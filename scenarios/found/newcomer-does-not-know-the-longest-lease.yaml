# Only n2 still has the long node timeout. n4 joins without ever hearing it. n2 is cut off, and n4 gets
# one of its slots.
#
# Source: a directed search.
#
# Shows: n4 waits only for a lease of the length that it has heard of.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomer does not know the longest lease
version: 1
source: a directed search
shows: n4 waits only for a lease of the length that it has heard of
holds: at most one node serves writes of a slot
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 4s, n4: {node-timeout: 200ms}}
timeline:
  - 0s:     cut n2 <-> n4
  - 0s:     admin n1 n3 CONFIG SET cluster-node-timeout 200
  - 2s:     join n4
  - 4s:     isolate n2
  - 5s:     admin n4 CLUSTER SETSLOT 7365 NODE n4
  - 19s:    expect n4 answers SET c x -> OK
always:
  - at most one node serves writes of a slot

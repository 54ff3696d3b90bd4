# The last node of a cluster restarts with another setting `voters`.
#
# Source: the hunt.
#
# Shows: a node that is alone waits for no answer.
#
# Must hold: it serves again.

scenario: last node changes voters
version: 1
source: the hunt
shows: a node that is alone waits for no answer
holds: it serves again
seed: 1
run: 20s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 2s: forget n2 on n1
  - 6s: stop n2
  - 8s: restart n1 with voters=primaries
  - 15s: expect n1 answers SET k v -> OK

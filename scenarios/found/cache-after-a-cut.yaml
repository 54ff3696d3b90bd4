# The nodes of a cache are cut off from each other for a while.
#
# Source: the hunt, shrunk.
#
# Shows: probes are answered as soon as the cut ends, but connections wait for their next
# retransmission. The nodes took that for slowness, and healthy ones gave away their slots and lost
# their keys.
#
# Must hold: a node that is back in time keeps its slots and its data.

scenario: cache after a cut
version: 1
source: the hunt, shrunk
shows: healthy nodes of a cache count as slow after a cut
holds: no slot moves
seed: 1..200
run: 20s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s, replication: cache, slow-window: 500ms, slow-return: 1s}

workload:
  - log: clients 1  rate 10/s  keys unique  mix set 1

timeline:
  - 5s: isolate n1  for 4s
  - 6s: isolate n2  for 2s

finally:
  - no acknowledged write is lost

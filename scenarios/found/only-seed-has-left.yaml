# The only other node leaves, and then the primary loses its disk. A node with an empty disk waits
# until a seed answers, so the operator takes the node that has left out of its seeds.
#
# Must hold: the shard is served again.

scenario: the only seed has left
version: 1
shows: the simulated operator leaves a removed node in the seeds, and the last node waits for it
holds: a node whose seeds have all left starts without seeds
run: 10s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s}

timeline:
  - 1s: leave n2
  - 2s: kill n1 losing disk  restart after 1s

eventually:
  - within 3s of 3s: all slots served

# The simulator ignored the sides of a partition after the 16th. It also ran out of rules for a random partition of
# more than 90 nodes, and went on with the rest of the links intact.
#
# Source: a review of the code.
#
# Shows: partitions of large clusters are applied in full.
#
# Must hold: the node of the 17th side stops serving, and the network takes the random partition.

scenario: partition with many sides or nodes
version: 1
source: a review of the code
shows: partitions of large clusters are applied in full
holds: the node of the 17th side stops serving, and the network takes the random partition
seed: 1
run: 4s
cluster:
  nodes: n1..n94
  shards: 47 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
timeline:
  - 100ms: partition n60 | n61 | n62 | n63 | n64 | n65 | n66 | n67 | n68 | n69 | n70 | n71 | n72 | n73 | n74 | n75 | n1 | rest for 2s
  - 2s: expect n1 answers SET {06S}k 1 -> *CLUSTERDOWN*
  - 3s: partition random halves for 500ms

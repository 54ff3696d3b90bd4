# A node restarts while another shard is down.
#
# Source: a trial on real nodes.
#
# Shows: the node served, but reported `cluster_state:fail` until something changed.
#
# Must hold: it reports `ok` after a node timeout, as its peers do.

scenario: restart while a shard is down
version: 1
source: a trial on real nodes
shows: a node restarts and finds slots unserved
holds: its cluster state becomes ok
seed: 1..200
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 1s: kill n1
  - 4s: restart n2
  - 8s: expect n2 answers CLUSTER INFO -> *cluster_state:ok*

# One node of a cache of three has a full disk. Another one dies, and returns when its slots have
# been shared out.
#
# Source: a trial on real nodes.
#
# Shows: the heirs waited for the node with the full disk, although no majority could do without
# them.
#
# Must hold: the slots are served once the node is back.

scenario: cache node returns beside a full disk
version: 1
source: a trial on real nodes
shows: the heirs waited for the node with the full disk, although no majority could do without them
holds: the slots are served once the node is back
seed: 1..20
run: 14s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: cache}

timeline:
  - 0s: disk full n1
  - 1s: kill n3 restart after 3s

eventually:
  - at 14s: all slots served

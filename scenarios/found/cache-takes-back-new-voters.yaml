# A cache with a dead node takes a change of `voters` back, and then loses another node.
#
# Source: a trial on real nodes.
#
# Shows: the nodes have not heard the setting of the first dead node since their restart.
#
# Must hold: that node has no slots, so the others take over those of the second.

scenario: cache takes back new voters
version: 1
source: a trial on real nodes
shows: a change of voters that is taken back beside a dead node
holds: the slots of the next dead node are taken over
seed: 1..10
run: 12s

cluster:
  nodes: n1..n4
  settings: {node-timeout: 500ms, replication: cache}

timeline:
  - 0s: kill n4
  - 3s: restart n1..n3 with voters=all
  - 5s: restart n1..n3 with voters=primaries
  - 8s: kill n1 as crash

eventually:
  - within 3s of crash: all slots served

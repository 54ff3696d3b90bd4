# A cache shares out the slots of two nodes that are cut off. The removal of their votes cannot
# settle, because a third disk is full. Then a node joins that never knew them as voters.
#
# Source: a review of the rules for changes of voters.
#
# Shows: the others took its word that no change was under way, and served beside the previous
# majority.
#
# Must hold: only a node that has seen a change, or has heard of its end, calls it settled.

scenario: new node calls a removal settled
version: 1
source: a review of the rules for changes of voters
shows: the others took its word that no change was under way, and served beside the previous majority
holds: only a node that has seen a change, or has heard of its end, calls it settled
seed: 1..20
run: 6s

cluster:
  nodes: n1..n6
  spares: n6
  settings: {node-timeout: 300ms, process-grace: 100ms, replication: cache}

timeline:
  - 0s: disk full n3 for 3.05s
  - 0s: partition n1 n2 n3 n6 | n4 n5 for 3s
  - 1.5s: join n6
  - 3s: partition n1 n2 n6 | n3 n4 n5
  - 3s: power off n3 restart after 100ms

always:
  - at most one node serves writes of a slot

# A cache shares out the slots of two nodes that are cut off. The removal of their votes cannot
# settle, because a third disk is full. Then a new replica takes over a shard.
#
# Source: a review of the rules for changes of voters.
#
# Shows: it never knew the previous voters, and served without their majority.
#
# Must hold: a grant of a voter that still counts former voters is not for a node that counts none.

scenario: new replica takes over during a removal
version: 1
source: a review of the rules for changes of voters
shows: it never knew the previous voters, and served without their majority
holds: a grant of a voter that still counts former voters is not for a node that counts none
seed: 1..20
run: 6s

cluster:
  nodes: n1..n6
  spares: n6
  settings: {node-timeout: 300ms, process-grace: 100ms, replication: cache}

timeline:
  - 0s: disk full n3 for 3.05s
  - 0s: partition n1 n2 n3 n6 | n4 n5 for 3s
  - 1.5s: join n6 as replica of n1
  - 2s: failover n6
  - 3s: partition n1 n2 n6 | n3 n4 n5
  - 3s: power off n3 restart after 100ms

always:
  - at most one node serves writes of a slot

# Four primaries share three votes. An operator forgets a primary that runs, and at once gives one of
# its slots to another.
#
# Source: a directed search.
#
# Shows: the number of voters does not fall, so the new owner does not wait for the lease of the
# forgotten one.
#
# Must hold: at most one node serves writes of a slot.

scenario: forgotten owner had no vote
version: 1
source: a directed search
shows: the number of voters does not fall, so the new owner does not wait for the lease of the forgotten one
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n4
  shards: 4 x 1 primary
  settings: {node-timeout: 1s, max-voters: 3}
timeline:
  - 1820ms: forget n3 on n2
  - 1900ms: admin n2 CLUSTER SETSLOT 8242 NODE n2
always:
  - at most one node serves writes of a slot

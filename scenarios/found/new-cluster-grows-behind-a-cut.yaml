# All members vote. A new cluster is cut when only some nodes have settled its first voters. Two
# more nodes join the other side, and a node that has not stored them changes sides.
#
# Source: a random search.
#
# Shows: a primary that took all seven voters for new served with four, beside three of the first
# five.
#
# Must hold: a lease needs the same majorities as an election.

scenario: new cluster grows behind a cut
version: 1
source: a random search
shows: a primary that took all seven voters for new served with four, beside three of the first five
holds: a lease needs the same majorities as an election
seed: 1..20
run: 5s

cluster:
  nodes: n1..n5 n8 n9
  spares: n8 n9
  settings: {node-timeout: 300ms, replication: cache, process-grace: 100ms, voters: all}

timeline:
  - 0s: disk slow n1 sync 30s for 3.24s
  - 0s: partition n1..n3 n8 n9 | n4 n5 for 3.63s
  - 0s: join n9
  - 150ms: join n8
  - 2s: hold any -> n3 for 200ms
  - 3.23s: partition n1 n4 n5 | n2 n3 n8 n9
  - 3.23s: power off n1 restart after 20ms

always:
  - at most one node serves writes of a slot

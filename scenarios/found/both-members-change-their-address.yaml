# The two members of a shard get new addresses, one just after the other.
#
# Source: a trial on real nodes.
#
# Shows: their seeds are out of date, so each has only the address in its files.
#
# Must hold: the second one has stored the new address of the first, and finds it.

scenario: both members change their address
version: 1
source: a trial on real nodes
shows: two nodes get new addresses within a second
holds: they find each other
seed: 1..10
run: 15s

cluster:
  nodes: n1..n2
  shards: {a: n1 n2}
  settings: {node-timeout: 5s}

timeline:
  - 7s: rebind n2 to a new address
  - 8s: rebind n1 to a new address

finally:
  - all views agree

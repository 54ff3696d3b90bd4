# A node of a cache is declared dead. The cut then shifts, and it refutes that with a majority.
#
# Source: the hunt, shrunk.
#
# Shows: the nodes that had not heard of the refutation shared out its slots while its lease lasted.
#
# Must hold: a voter agrees with no heir while its lease for the old owner stands.

scenario: dead cache has a lease
version: 1
source: the hunt, shrunk
shows: an heir serves beside the old owner
holds: one node serves a slot
seed: 1..200
run: 30s

cluster:
  nodes: n1..n7
  use: {replication: cache}
  settings: {node-timeout: 3s}

network:
  default: latency lognormal 500us p99 3ms

timeline:
  - 10s:    power off n1 restart after 8s
  - 10.89s: power off n7 restart after 8.41s
  - 16s:    partition n1..n3 | n4..n7 for 4s
  - 19.8s:  partition n1 n2 n5 n7 | n3 n4 n6

always:
  - at most one node serves writes of a slot

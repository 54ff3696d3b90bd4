# A cache returns and gets a lease just as its slots are shared out. The voter that granted it
# restarts.
#
# Source: a directed search.
#
# Shows: the voter had forgotten the lease, and agreed to the new owner.
#
# Must hold: at most one node serves writes of a slot.

scenario: cache voter forgets a lease
version: 1
source: a directed search
shows: the voter had forgotten the lease, and agreed to the new owner
holds: at most one node serves writes of a slot
seed: 7214
run: 7676ms
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: primaries, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 3000ms: isolate n1 for 1676ms
  - 4413ms: hold any -> n2 for 341ms
  - 4618ms: hold n2 <-> any for 397ms
  - 4675ms: cut n1 -> n2 for 3s
  - 4885ms: cut inbound of n1 for 2s
  - 5142ms: kill n3 losing disk restart after 0s
always:
  - at most one node serves writes of a slot

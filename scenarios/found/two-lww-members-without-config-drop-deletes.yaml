# Two of three lww members restart without their lists of members, and find each other. The third
# has written a key behind a cut, and they delete it later.
#
# Source: a trial on real nodes.
#
# Shows: they keep no delete for the third, so the key returns.
#
# Must hold: they take no writes until they know all members again.

scenario: two lww members without config drop deletes
version: 1
source: a trial on real nodes
shows: they keep no delete for the third, so the key returns
holds: they take no writes until they know all members again
seed: 1
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  seeds: n1 n2
  settings: {node-timeout: 500ms, replication: lww}
timeline:
  - 1s: isolate n3 for 6s
  - 1.1s: expect n3 answers SET b y -> OK
  - 1.5s: kill n1 n2 losing config restart after 0s
  - 4s: expect n1 answers DEL b -> CLUSTERDOWN
  - 10s: expect n1 answers DEL b -> 1
always:
  - every conflict is listed

# Two members of lww are forgotten in turn while the third is down, and the second is cut off.
#
# Source: a trial of removing nodes.
#
# Shows: the second listed only its own writes.
#
# Must hold: it also lists the writes of the first.
#
# With `coordination: raft` the result differs: n7 fetches the writes from n1 before the log tells
# it of the FORGET, so none is lost.

scenario: lww last holder forgotten behind a cut
version: 1
source: a trial of removing nodes
shows: a member may have the last copy of another's writes
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1..n9
  shards: 3 x 1 primary + 2 replicas
  settings: {replication: lww, voters: all, node-timeout: 1s}
workload:
  - log: clients 2 pinned to n4 rate 50/s keys unique only slots 0..9 mix set 1 from 2s until 3s
timeline:
  - 1s: stop n7 gracefully  restart after 9s
  - 4s: forget n4 on n2
  - 5s: isolate n1  for 4s
  - 7.5s: forget n1 on n2
finally:
  - acknowledged writes lost >= 1
  - every lost write is in the ledger

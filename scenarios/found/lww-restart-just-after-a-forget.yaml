# A member of lww restarts just after its mate was forgotten. The mate is later met again.
#
# Source: the hunt, shrunk.
#
# Shows: the mate's last writes were in the log, but not in the stored version vector.
# So they looked new when the mate returned.
#
# Must hold: the returning member lists no conflict for values that were deleted meanwhile.

scenario: lww restart just after a forget
version: 1
source: the hunt, shrunk
shows: a member restarts just after a FORGET
holds: it remembers which writes it has seen
seed: 1..10
run: 20s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, lww-compare-every: 0s}

workload:
  - sites: clients 1 asks any member rate 60/s keys uniform 4 mix strings 3 hashes 2 counters 2 expiries 3

timeline:
  - 1.7s:   forget n2 on shard a
  - 1.71s:  stop n1 restart after 0s
  - 12.71s: meet n2 via n1

always:
  - every conflict is listed

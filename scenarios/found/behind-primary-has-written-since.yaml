# A primary restarts with less data, serves, and then hears of a replica that has more.
#
# Source: the hunt, shrunk.
#
# Shows: the primary has written meanwhile, so its offset is above the replica's. Under raft its
# consent names the offset that a successor needs.
#
# Must hold: the replica takes over, and the primary lists its later writes.

scenario: behind primary has written since
version: 1
source: the hunt, shrunk
shows: a primary that is behind has the greater offset
holds: its replica takes over
seed: 1010607
run: 24s

cluster:
  nodes: n1 n3 n4
  shards: {a: n1, b: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    coordination: raft
    voters: all
    require-full-coverage: yes
    slow-window: 2s
    slow-return: 1s
    rank-delay: 100ms
    lww-compare-every: 0s
    lww-absent-max: 1s

workload:
  - old:    clients 1 rate 2/s keys unique until 10s
  - warmed: clients 4 rate 60/s keys uniform 100 mix strings 1 hashes 1 renames 1 transactions 1 timeout 300ms until 10s

timeline:
  - 1s:   disk full n4 for 2.4s
  - 2s:   power off n3 restart after 1.7s
  - 3.4s: stop n4 gracefully restart after 100ms
  - 5s:   isolate n3
  - 5s:   power off n4 restart after 0s

settle:
  at: 7.3s

eventually:
  - within 16503ms of settle: all slots served

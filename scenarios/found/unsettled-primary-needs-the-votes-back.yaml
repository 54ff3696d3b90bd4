# A new primary loses power and its data before its electors have confirmed it. There are two
# voters.
#
# Source: the hunt, shrunk.
#
# Shows: its replica needed its vote, which it gives only after a lease from the other voter. That
# one withheld the lease, because it kept voting for the replica.
#
# Must hold: the replica withdraws, the primary settles, and the shards are served again.

scenario: unsettled primary needs the votes back
version: 1
source: the hunt, shrunk
shows: a candidate and its primary wait for each other
holds: all slots are served
seed: 2006633
run: 50s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: cache
    slow-return: 3s
    min-replicas-to-write: 1

workload:
  - mixed: clients 1 rate 60/s keys uniform 20 until 20s

timeline:
  - 0s:      kill n2 restart after 2.202s
  - 5s:      kill n4
  - 9s:      tear n3 next log write at byte 17 restart after 7.186s
  - 16.204s: power off n2

settle:
  at: 17s

eventually:
  - within 26500ms of settle: all slots served

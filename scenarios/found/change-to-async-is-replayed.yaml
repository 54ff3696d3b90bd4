# A primary dies before the snapshot that follows its change to async, and restarts twice.
#
# Source: the hunt, shrunk.
#
# Shows: each start converted the data again, and gave the keys other versions than the replica had
# copied.
#
# Must hold: the copies end equal.

scenario: change to async is replayed
version: 1
source: the hunt, shrunk
shows: a primary replays its change to async
holds: the copies end equal
seed: 1..2
run: 10s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    coordination: epoch-vote
    active-replica: yes
    voters: all

workload:
  - kv: clients 1 rate 10/s keys uniform 60 mix strings 2 hashes 1 counters 1 until 3s

timeline:
  - 0s: tear n1 next snapshot write at byte 17
  - 1s: restart n1 n2 with active-replica=no
  - 3s: restart n1

settle:
  at: 2.05s

finally:
  - replicas converge

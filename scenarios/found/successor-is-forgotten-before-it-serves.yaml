# A primary is forgotten while a new replica still copies, and its successor just after it. The successor had been
# elected but did not serve yet, so it did not wait for that replica, which then served an empty shard.
#
# Source: a review of the code.
#
# Shows: FORGET of a new primary waits for its replicas.
#
# Must hold: no acknowledged write is lost.

scenario: successor is forgotten before it serves
version: 1
source: a review of the code
shows: FORGET of a new primary waits for its replicas
holds: no acknowledged write is lost
seed: 1
run: 25s
cluster:
  nodes: n1..n4
  spares: n5
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {coordination: raft, backlog-size: 256KiB}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 50kB until 1.8s
timeline:
  - 0s: bandwidth n1 n2 -> n5 2Mbit for 8s
  - 2s: join n5 as replica of shard a
  - 2.3s: forget n1 on n4
  - when n4 traces member-forgotten +40ms: forget n2 on n4 once
finally:
  - no acknowledged write is lost

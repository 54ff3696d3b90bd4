# The only node of a target loses its disk during a move, and the source dies, too.
#
# Source: the hunt, shrunk.
#
# Shows: the data model did not know that the wiped node had had the moved keys.
#
# Must hold: the model accepts the loss of these keys.

scenario: wiped target and dead source
version: 1
source: the hunt, shrunk
shows: a target is wiped while its source is down
holds: the data model knows of the move
seed: 3
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, slow-return: 1s}

network:
  default: latency lognormal 500us p99 3ms

workload:
  - old: clients 1 rate 2/s keys unique preload 100 only slots 3277..3340

timeline:
  - 1s:    migrate slots 3277..3340 from n1 to n3
  - 1.67s: kill n3 losing disk restart after 330ms
  - 1.7s:  power off n1

always:
  - the data model explains every answer and the final data

# The data log of the only voter has failed, but its Raft files work. It gets SIGTERM. It did not try to hand over, so
# its replica could never take over.
#
# Source: a review of the code.
#
# Shows: a stopping voter tries its Raft files.
#
# Must hold: the replica serves.

scenario: sole voter with a failed log stops
version: 1
source: a review of the code
shows: a stopping voter tries its Raft files
holds: the replica serves
seed: 1
run: 15s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 2s, coordination: raft}
timeline:
  - 2s: expect n1 answers SET k 1, WAIT 1 500 -> 1
  - 3s: disk full n1 at snapshots
  - 3s: disk errors n1 100%
  - 3010ms: expect n1 answers SET k 2 -> *
  - 3100ms: disk errors n1 0%
  - 5s: stop n1 gracefully
  - 12s: expect n2 answers SET k 3 -> OK

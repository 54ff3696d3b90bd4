# Under raft a replica gets a last write between its bid and its victory. Its former primary dies, and it restarts
# before any write of its own.
#
# Source: a review of the code.
#
# Shows: only a node that has not served with its disk doubts such data.
#
# Must hold: the primary serves without its replica.

scenario: successor restarts before its first write
version: 1
source: a review of the code
shows: only a node that has not served with its disk doubts such data
holds: the primary serves without its replica
seed: 1
run: 40s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, coordination: raft}
disk:
  default: sync 5ms
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n2 CLUSTER FAILOVER TAKEOVER
  - 2001ms: expect n1 answers SET b new
  - 5s: kill n1
  - 8s: restart n2
  - 39s: expect n2 answers GET b -> new

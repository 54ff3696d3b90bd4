# A replica takes over, gets a last write of its primary, and is killed before it has served. The former primary stays
# down.
#
# Source: a review of the code.
#
# Shows: a node that stands ends the doubt about its disk.
#
# Must hold: the successor serves without its replica.

scenario: successor is killed before it first serves
version: 1
source: a review of the code
shows: a node that stands ends the doubt about its disk
holds: the successor serves without its replica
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
  - 2003ms: kill n1
  - 2003ms: kill n2 restart after 100ms
  - 39s: expect n2 answers GET b -> *

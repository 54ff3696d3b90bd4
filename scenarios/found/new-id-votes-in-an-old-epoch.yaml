# A node returns under a new id, and gets a delayed request for an epoch in which its old id voted.
#
# Source: the hunt, shrunk.
#
# Shows: the same host votes twice in that epoch.
#
# Must hold: the judge counts each id as a voter of its own.

scenario: new id votes in an old epoch
version: 1
source: the hunt, shrunk
shows: a delayed request at a node with a new id
holds: no id votes twice in an epoch
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    slow-return: 1s
    rank-delay: 100ms
    read-level: all
    lww-compare-every: 0s

timeline:
  - 0s:    failover n2 force
  - 0s:    kill n1 losing id restart after 4.57s
  - 3.37s: hold any -> n3 for 1.63s
  - 3.63s: isolate n1 n3 for 1.67s
  - 5s:    kill n3 restart after 0s
  - 5.3s:  hold any -> n3 for 700ms
  - 5.75s: failover n3 force
  - 5.95s: kill n3 losing id restart after 390ms
  - 6s:    hold any -> n3 for 950ms

always:
  - at most one vote per voter and epoch

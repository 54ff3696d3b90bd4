# A primary tells its replicas a new `voters`, and restarts behind a cut with the previous one.
#
# Source: the hunt, shrunk.
#
# Shows: the replicas have the new value, and would take the primary for one of theirs.
#
# Must hold: they trust the new value only when the primary has stored it.

scenario: primary takes back a change of voters
version: 1
source: the hunt, shrunk
shows: a change of voters that is taken back
holds: one node serves each slot
seed: 1..10
run: 3s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    lww-clock-ahead: 100ms
    lww-absent-max: 1s
    voters: all

timeline:
  - 0s:    restart n1 with voters=primaries
  - 1.23s: flap n1 -> n2 down 300ms
  - 1.3s:  restart n1 with voters=all
  - 1.32s: pause n1
  - 2s:    partition n1 | n2 n3
  - 2s:    restart n1 with voters=primaries

always:
  - at most one node serves writes of a slot

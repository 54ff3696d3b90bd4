# A field survives a concurrent delete behind a cut, and keeps the expiry of its hash.
#
# Source: the hunt, shrunk.
#
# Shows: the deleting member gets the hash only through a third one, and adds a field.
#
# Must hold: the judge lets that field expire with the hash.

scenario: field joins a hash through a third member
version: 1
source: the hunt, shrunk
shows: an expiry that survives a delete
holds: the model explains the data
seed: 2640225
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    coordination: raft
    voters: all
    slow-return: 3s
    replica-validity: 10s
    rank-delay: 0ms
    lww-conflicts-max: 8

workload:
  - old:   clients 1 rate 2/s keys unique preload 100
  - sites: clients 3 pinned to n1..n3 rate 60/s keys uniform 4 shared mix hashes 2 expiries 1

timeline:
  - 1s: cut n1 <-> n2

always:
  - the data model explains every answer and the final data

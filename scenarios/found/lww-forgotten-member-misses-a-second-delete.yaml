# Two members of lww delete a field. One is forgotten before it gets the delete of the other.
#
# Source: the hunt, shrunk.
#
# Shows: the other has seen both deletes, drops them, and sets the field again.
#
# Must hold: the judge takes that write for no conflict when the first member is met again.

scenario: lww forgotten member misses a second delete
version: 1
source: the hunt, shrunk
shows: a forgotten member keeps a delete that another has met
holds: no entry is demanded for it
seed: 2311395
run: 30s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    rank-delay: 2000ms

workload:
  - warmed: clients 1 rate 30/s keys uniform 6 mix strings 1 hashes 1 renames 1 transactions 1

timeline:
  - 5.2s:  isolate n2 for 1.8s
  - 6.8s:  clock n1 wall jump -182s
  - 6.8s:  kill n1 restart after 1.2s
  - 9s:    forget n2 on n1
  - 12s:   kill n1 restart after 0s
  - 20.6s: meet n2 via n1

always:
  - every conflict is listed

# A member starts with a clock that is 18 s ahead, and increments a field.
#
# Source: the hunt, shrunk.
#
# Shows: the stamp of the increment lies after the deadline that the hash gets later.
#
# Must hold: the increment gets a new stamp, and expires with the hash.

scenario: lww increment with a fast clock
version: 1
source: the hunt, shrunk
shows: an increment is stamped by a wrong clock
holds: it expires with its hash
seed: 1026875
run: 30s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    voters: all
    coordination: raft

workload:
  - sites: clients 3 attached to n1 n2 asks nearest member rate 60/s keys uniform 4 shared mix strings 3 hashes 2 counters 2 expiries 3 timeout 300ms
  - big:   clients 1 rate 10/s keys uniform 5 value 20kB

timeline:
  - 15s: kill n2 restart after 4.6s
  - 15s: clock n1 wall jump 18s for 5s
  - 15s: kill n1 restart after 2.9s
  - 21s: kill n2

always:
  - the data model explains every answer and the final data

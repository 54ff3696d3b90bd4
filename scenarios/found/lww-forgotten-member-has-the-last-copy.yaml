# A power cut takes a write from two members of lww, and the third is then forgotten.
#
# Source: the hunt, shrunk.
#
# Shows: the others replace that write, and the third cannot tell that when it is met again.
#
# Must hold: the judge demands no entry for a write whose last copy was forgotten.

scenario: lww forgotten member has the last copy
version: 1
source: the hunt, shrunk
shows: only a forgotten member has a write
holds: no entry is demanded for it
seed: 1..10
run: 20s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    read-level: majority
    voters: all

workload:
  - sites: clients 6 pinned to n1..n3 rate 60/s keys uniform 40 shared timeout 300ms

timeline:
  - 1s:   isolate n3 for 0s
  - 1s:   power off n1 n2 restart after 0s
  - 2s:   forget n3 on n2 n3
  - 3.6s: power off n2 restart after 1.4s
  - 9.9s: meet n3 via n2

always:
  - every conflict is listed

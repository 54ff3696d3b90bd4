# Two nodes of a cache have full disks while the slots of a third are shared out. They restart, and
# a new partition puts them beside that third one.
#
# Source: a random search.
#
# Shows: they had confirmed the new owners without storing them, and gave the old owner a lease
# again.
#
# Must hold: a voter of a cache confirms new owners only when it has stored them.

scenario: cache voters forget an inheritance
version: 1
source: a random search
shows: they had confirmed the new owners without storing them, and gave the old owner a lease again
holds: a voter of a cache confirms new owners only when it has stored them
seed: 1..20
run: 7s

cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, process-grace: 100ms, replication: cache}

timeline:
  - 0s: disk full n1 n3 for 2.05s
  - 0s: isolate n2 for 2s
  - 1.5s: forget n3 on n4
  - 2s: partition n1..n3 | n4 n5 for 1.5s
  - 2s: kill n1 n3 restart after 100ms
  - 4s: meet n3 via n4

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - at 7s: all slots served

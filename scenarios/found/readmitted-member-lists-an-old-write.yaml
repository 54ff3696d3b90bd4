# A member of lww is forgotten just after a write. The other one overwrites and deletes that key,
# and drops the delete.
#
# Source: orrery hunt.
#
# Shows: the readmitted member listed its write as a certain conflict.
#
# Must hold: a conflict that a rebuild finds is not certain.

scenario: readmitted member lists an old write
version: 1
source: orrery hunt
shows: a rebuild cannot see dropped deletes
holds: every conflict is listed
seed: 2692572
run: 100s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: lww
    process-grace: 3s
    voters: all
workload:
  - kv: clients 1 rate 10/s keys uniform 10 mix set 3 get 2 del 1
timeline:
  - 60s:   kill n1 restart after 10s
  - 80.4s: rebind n1 to a new address
  - 80.4s: forget n2 on n1
  - 90s:   meet n2 via n1
always:
  - every conflict is listed

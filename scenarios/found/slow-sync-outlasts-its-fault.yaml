# A node starts while two faults slow its disk down, and both end at once.
#
# Source: orrery hunt.
#
# Shows: the first sync kept its slow pace, and the node did not come up for more than ten seconds.
#
# Must hold: a sync under way speeds up when `slow` ends.

scenario: slow sync outlasts its fault
version: 1
source: orrery hunt
shows: a simulated sync that outlasts its fault
holds: the sync ends at the normal pace
seed: 1
run: 16s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    slow-window: 500ms
    read-level: majority
    lww-clock-ahead: 100ms
    lww-conflicts-max: 8

workload:
  - sites: clients 1 rate 10/s keys unique until 5s

timeline:
  - 1s: isolate n1
  - 1s: power off n1
  - 2s: slow n1 disk x20
  - 3s: disk slow n1 sync exp 500ms

settle:
  at: 5s

finally:
  - replicas converge

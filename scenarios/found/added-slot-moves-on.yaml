# n3 adds a slot that n2 may still serve, and then moves it to n1.
#
# Source: a hunt with stale disks.
#
# Shows: the target serves the slot without the wait of its source.
#
# Must hold: the slot moves only when n2 has confirmed.

scenario: added slot moves on
version: 1
source: a hunt with stale disks
shows: the target serves the slot without the wait of its source
holds: the slot moves only when n2 has confirmed
seed: 1
run: 25s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: lww, coordination: raft}
timeline:
  - 1s: disk full n2 for 3s
  - 2s: admin n2 CLUSTER DELSLOTS 5462
  - 3s: admin n3 CLUSTER ADDSLOTS 5462
  - 3.8s: isolate n2 for 15s
  - 3.8s: power off n2 restart after 0s
  - 6s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 5462 5462 NODE n1
  - 18s: expect n3 answers CLUSTER GETSLOTMIGRATIONS -> *failed*
  - 22s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 5462 5462 NODE n1
  - 24s: expect n1 answers CLUSTER GETSLOTMIGRATIONS -> *success*
always:
  - at most one node serves writes of a slot

# A member of lww loses its unsynced copies in a power cut. Its only mate is forgotten, which completes a change to async.
#
# Source: random scenarios.
#
# Shows: the data model expected writes that only the forgotten member had.
#
# Must hold: the model accepts their loss.

scenario: forget ends lww after a power cut
version: 1
source: random scenarios
shows: the data model expected writes that only the forgotten member had
holds: the model accepts their loss
seed: 109641
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    coordination: raft
    voters: all
    slow-return: 1s
    replica-validity: 10s
workload:
  - sites: clients 2 asks any member shared rate 15/s keys uniform 4 mix strings 1 renames 1 transactions 1
timeline:
  - 4s:   kill n2
  - 4s:   power off n1 restart after 0s
  - 4.2s: restart n1 with replication=async active-replica=no
  - 5s:   forget n2 on n1
always:
  - the data model explains every answer and the final data

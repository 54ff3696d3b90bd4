# The only member with the keys of an open slot dies and is forgotten. An empty member serves.
#
# Source: random scenarios.
#
# Shows: the model took the loss of the moved keys for a failure.
#
# Must hold: the loss counts as that of the forgotten member.

scenario: only copy of imported keys is forgotten
version: 1
source: random scenarios
shows: the model took the loss of the moved keys for a failure
holds: the loss counts as that of the forgotten member
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: everysec, replication: async, coordination: raft}
workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 5461..5524 mix del 1 get 1
timeline:
  - 0s:   hold n2 <-> n1
  - 1.1s: migrate slots 5461..5461 from n1 to n2 for 40ms
  - 1.2s: stop n2
  - 2s:   kill n2 restart after 3s
  - 2s:   kill n4
  - 3s:   forget n4 on n3
always:
  - the data model explains every answer and the final data

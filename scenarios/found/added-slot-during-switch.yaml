# Two primaries add one slot while the cluster switches to raft.
#
# Source: a sweep of the moments of a cut.
#
# Shows: a node with the setting raft ran epoch-vote without skipping epochs for a silent rival. The
# rival returned and took the slot.
#
# Must hold: the node takes all precautions of epoch-vote until the log is founded.

scenario: added slot during switch
version: 1
source: a sweep of the moments of a cut
shows: a stale claim wins during the switch
holds: the primary that served keeps the slot
seed: 1
run: 12s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always, replication: async, coordination: epoch-vote}
workload:
  - hot: clients 1 rate 10/s keys unique only slots 0..0 mix set 3 get 1
timeline:
  - 0ms: restart n3 with coordination=raft
  - 1700ms: admin n1 CLUSTER DELSLOTS 0
  - 2000ms: isolate n1 for 6000ms
  - 2001ms: admin n1 CLUSTER ADDSLOTS 0
  - 3200ms: admin n3 CLUSTER ADDSLOTS 0
always:
  - the data model explains every answer and the final data

# A primary restarts just after it has forgotten both of its replicas.
#
# Source: orrery hunt.
#
# Shows: The second FORGET follows the first within a millisecond, and n3 starts again with n1.
#
# Must hold: n1 has stored both commands, so it does not take n3 back.

scenario: restart after two forgets
version: 1
source: orrery hunt
shows: a restart just after FORGET
holds: the forgotten node stays out
seed: 2265489
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {node-timeout: 1s, appendfsync: always, replication: async, process-evidence: no}

workload:
  - warmed: clients 4 attached to n1..n3 rate 30/s keys uniform 20 mix strings 1 hashes 1 renames 1 transactions 1

timeline:
  - 1s:   leave n2 n3
  - 1.3s: restart n1 n3
  - 2s:   admin n1 n3 CONFIG SET active-replica yes
  - 5s:   kill n1 restart after 1s

always:
  - the data model explains every answer and the final data

# A dead node misses a FORGET, and later gets a snapshot of the map instead of that entry. It restarts
# before it has stored its list of members.
#
# Source: a directed trial.
#
# Shows: the node forgets a member that the snapshot names as forgotten.
#
# Must hold: no plan waits for the forgotten member.

scenario: forget is compacted away
version: 1
source: a directed trial
shows: the node forgets a member that the snapshot names as forgotten
holds: no plan waits for the forgotten member
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always, forget: 3s, replication: lww}
timeline:
  - 1s: kill n4 restart after 14s
  - 2s: power off n2
  - 4s: forget n2 on n1
  - 5s..9s/20ms: admin n5 CLUSTER DELSLOTS 16000
  - 5.01s..9.01s/20ms: admin n5 CLUSTER ADDSLOTS 16000
  - 11s: restart n1 n3 n5
  - 15.2s: restart n4
  - 19s: rebalance slots 0..9 to n3 strategy immediate
finally:
  - rebalance is done

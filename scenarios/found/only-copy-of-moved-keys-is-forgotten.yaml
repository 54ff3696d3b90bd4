# Keys move to a primary whose empty replica is down. An operator forgets that primary after its
# death.
#
# Source: random faults around moves.
#
# Shows: the model expected the keys at the replica, which reports that no copy is left.
#
# Must hold: the model knows that the operator has given up the only copy.

scenario: only copy of moved keys is forgotten
version: 1
source: random faults around moves
shows: an empty replica replaces a forgotten primary
holds: the data model explains all data
seed: 1
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings: {node-timeout: 500ms, appendfsync: everysec, coordination: raft}

workload:
  - old: clients 1 rate 1/s keys unique preload 8 only slots 0..3 mix get 1

timeline:
  - 0s:    kill n3 restart after 2s
  - 1.25s: rebalance slots 0..3 to n2 strategy immediate
  - 2s:    kill n2
  - 2.11s: leave n2

always:
  - the data model explains every answer and the final data

# A shard changes to lww while its replica is forgotten. The replica returns with a stale open slot and is
# promoted unsafely.
#
# Source: a random search.
#
# Shows: The open slot lets it serve async writes. The slot then closes, and the node restarts.
#
# Must hold: It does not begin lww by itself, and lists its async writes when the member of lww returns.

scenario: forced successor with an open slot lists its writes
version: 1
source: a random search
shows: a successor serves async writes beside a member of lww
holds: its ledger lists them
seed: 3..8
run: 16s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, unsafe-promotion: yes, coordination: raft}

workload:
  - fading: clients 1 rate 20/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 set 1 timeout 300ms until 14s

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 500ms: forget n2 on n1 n3 n4 n5
  - 1s: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 2s: admin n1 n2 CONFIG SET active-replica yes
  - 4s: power off n1 restart after 4s
  - 4100ms: meet n2 via n3
  - 6s: admin n2 CLUSTER SETSLOT 9000 STABLE
  - 7s: restart n2

always:
  - the data model explains every answer and the final data
  - no deleted key returns

finally:
  - replicas converge
  - every lost write is in the ledger

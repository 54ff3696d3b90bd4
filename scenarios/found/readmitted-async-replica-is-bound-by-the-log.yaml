# A shard changes to lww while its replica is forgotten. The replica returns and is promoted unsafely.
#
# Source: a random search.
#
# Shows: The replica is set to async and has heard no member of lww.
#
# Must hold: It learns of the change from the Raft log, and takes no async write.

scenario: readmitted async replica is bound by the log
version: 1
source: a random search
shows: a replica that is set to async has missed the change to lww
holds: it completes the change before it serves
seed: 1
run: 16s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, unsafe-promotion: yes, coordination: raft}

workload:
  - fading: clients 1 rate 20/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 set 1 timeout 300ms until 14s

timeline:
  - 500ms: forget n2 on n1 n3 n4 n5
  - 2s: admin n1 CONFIG SET active-replica yes
  - 4s: power off n1 restart after 4s
  - 4100ms: meet n2 via n3

always:
  - the data model explains every answer and the final data
  - no deleted key returns

finally:
  - replicas converge
  - every lost write is in the ledger

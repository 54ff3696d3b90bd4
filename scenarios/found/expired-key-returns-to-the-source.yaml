# Keys expire at the source of a move while its replica is cut off, and the source dies.
#
# Source: written after a failure of the hunt.
#
# Shows: the replica lacked the expiry, and took over with keys that clients had written again at the
# target.
#
# Must hold: the source deletes an expired key on its replicas before it sends a writer to the target.

scenario: expired key returns to the source
version: 1
source: a failure of the hunt
shows: a key expires at the source, and is written at the target
holds: a failover of the source does not lose that write
seed: 1..3
run: 6s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings: {node-timeout: 500ms, voters: all}

workload:
  - kv: clients 2 rate 60/s keys uniform 3 preload 3 only slots 2..2 mix expiries 1 timeout 300ms until 5s

timeline:
  - 1s: admin n3 CLUSTER SETSLOT 2 IMPORTING n1
  - 1.01s: admin n1 CLUSTER SETSLOT 2 MIGRATING n3
  - 1.02s: cut n1 <-> n2
  - 3s: kill n1

always:
  - the data model explains every answer and the final data

scenario: failed import leaves a deleted key at a replica
version: 1
source: orrery hunt
shows: a replica of the target is cut off with the only key of a move, which a client then deletes; the empty slot is given by hand
holds: the target refuses the slot until that replica has caught up, so the key does not return when the replica takes over
seed: 1..20
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  settings: {node-timeout: 1s, replica-validity: 10s}
timeline:
  - 1s: admin n1 SET {06S} old
  - 1.9s: latency n3 -> n2 200ms for 1s
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 0 0
  - 2.3s: isolate n3 for 4.8s
  - 2.35s: admin n1 DEL {06S}
  - 5s: admin n1 CLUSTER SETSLOT 0 NODE n2
  - 6.9s: kill n2
  - 11s: expect n3 answers DBSIZE -> 0

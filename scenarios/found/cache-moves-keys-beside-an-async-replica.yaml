# A cache moves keys while its `async` replica is cut off, and then dies.
#
# Source: a review of the code.
#
# Shows: the replica moves a key again that a client has deleted at the target.
#
# Must hold: the move waits for that replica.

scenario: cache moves keys beside an async replica
version: 1
source: a review of the code
shows: the replica moves a key again that a client has deleted at the target
holds: the move waits for that replica
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, replica-validity: 10s, appendfsync: always, n1: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 2s: cut n1 <-> n4
  - 2100ms: admin n1 MIGRATE 10.0.0.2 7000 {06S}d 0 1000
  - 2200ms: expect n2 answers ASKING, DEL {06S}d -> TRYAGAIN
  - 4300ms: kill n1
  - 8s: migrate slots 0 from n4 to n2
  - 11s: expect n2 answers GET {06S}d -> old

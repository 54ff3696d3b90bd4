# A key expires while its MIGRATE waits, and the replica of the source has missed the expiry. The MIGRATE fails.
#
# Source: a review of the code.
#
# Shows: a writer is sent to the target, and a failover brings the old value back.
#
# Must hold: the writer waits until the replica has the delete.

scenario: key expires during a failed migrate
version: 1
source: a review of the code
shows: a writer is sent to the target, and a failover brings the old value back
holds: the writer waits until the replica has the delete
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 5s, appendfsync: always}
timeline:
  - 500ms: expect n1 answers SET {06S}k a, SET {06S}k b, SET {06S}k c, SET {06S}k old
  - 600ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 700ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1000ms: cut n1 -> n4 for 4s
  - 1100ms: expect n1 answers PEXPIRE {06S}k 200 -> 1
  - 1100ms: admin n2 CLIENT PAUSE 1600 WRITE
  - 1150ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1400 -> IOERR
  - 2800ms: expect n1 answers SET {06S}k new -> TRYAGAIN

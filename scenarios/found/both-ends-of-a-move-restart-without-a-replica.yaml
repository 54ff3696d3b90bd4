# Both primaries of an open slot lose power, and the replica of the target stays down. The target has thrown no copy
# away.
#
# Source: a review of the code.
#
# Shows: a target waits for its replicas only if it may have thrown a copy away.
#
# Must hold: the source serves the slot.

scenario: both ends of a move restart without a replica
version: 1
source: a review of the code
shows: a target waits for its replicas only if it may have thrown a copy away
holds: the source serves the slot
seed: 1
run: 30s
cluster:
  nodes: n1..n7
  shards: {a: n1, b: n2 n4, c: n3, d: n5, e: n6, f: n7}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET {k2}b old, SET {k2}c here
  - 1s: expect n2 answers SET b x
  - 2s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 3s: power off n4
  - 3s: power off n1 n2 restart after 2s
  - 15s: expect n1 answers GET {k2}c -> here
  - 16s: expect n1 answers SET {k2}c x -> OK
  - 19s: expect n1 answers GET {k2}b -> ASK
  - 22s: expect n1 answers DEL {k2}c -> 1

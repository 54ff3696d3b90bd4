# The target of an abandoned move drops its copy of a key while its replica is cut off, and gets SETSLOT STABLE. It
# then told the source that the copy was gone. The replica was elected, and returned the deleted key.
#
# Source: a review of the code.
#
# Shows: a target waits for its replicas also when the slot is closed.
#
# Must hold: the deleted key stays deleted.

scenario: target closes a slot after it dropped a copy
version: 1
source: a review of the code
shows: a target waits for its replicas also when the slot is closed
holds: the deleted key stays deleted
seed: 1
run: 26s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2 n4, c: n3, d: n5, e: n6}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET {k2}b old
  - 2s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 3s: isolate n2 for 4s
  - 3s: isolate n4 for 4s
  - 5s: admin n1 CLUSTER SETSLOT 449 STABLE
  - 6s: expect n1 answers SET {k2}b new -> OK, DEL {k2}b -> 1
  - 6.5s: cut n2 <-> n4 for 8s
  - 10s: admin n2 CLUSTER SETSLOT 449 STABLE
  - 13s: kill n2 restart after 5s
  - 25s: expect n1 answers GET {k2}b -> nil

# The target of a move deletes a key while its replica is cut off, closes the slot, and restarts. The rollback then
# ended, the replica was elected, and the next move made the key visible.
#
# Source: a review of the code.
#
# Shows: the wait for the deletes of a closed import outlasts a restart.
#
# Must hold: the rollback goes on waiting.

scenario: target restarts after it closed an import
version: 1
source: a review of the code
shows: the wait for the deletes of a closed import outlasts a restart
holds: the rollback goes on waiting
seed: 1
run: 11s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, replica-validity: 30s}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 b 0 5000 -> OK
  - 4s: isolate n4 for 6s
  - 4.4s: expect n2 answers ASKING, DEL b -> 1
  - 4.5s: admin n2 CLUSTER SETSLOT 3300 STABLE
  - 6s: kill n2 restart after 100ms
  - 7s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 8.5s: expect n1 answers SET b new -> TRYAGAIN

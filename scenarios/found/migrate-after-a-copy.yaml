# MIGRATE COPY leaves a key at both ends. A client writes it, and it is moved.
#
# Source: a review of the code.
#
# Shows: the target kept its old copy, and the source deleted the new value.
#
# Must hold: the key that clients have used replaces the copy.

scenario: migrate after a copy
version: 1
source: a review of the code
shows: a key is written between MIGRATE COPY and MIGRATE
holds: the target gets the new value
seed: 1
run: 4s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 50ms: expect n1 answers SET {06S}a first
  - 100ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 200ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 300ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}a 0 1000 COPY
  - 1s: expect n1 answers SET {06S}a second
  - 2s: migrate slots 0..0 from n1 to n2
  - 3s: expect n2 answers GET {06S}a -> second

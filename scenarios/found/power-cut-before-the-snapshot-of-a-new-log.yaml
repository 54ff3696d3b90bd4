# The target replaces a failed log while a key arrives. It confirmed the key before the new snapshot was stored, and a
# power cut lost it.
#
# Source: a review of the code.
#
# Shows: a target confirms keys only when its log counts.
#
# Must hold: the key survives.

scenario: power cut before the snapshot of a new log
version: 1
source: a review of the code
shows: a target confirms keys only when its log counts
holds: the key survives
seed: 1
run: 14s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 3s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.5s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 3s: disk slow n2 sync 300ms
  - 3s: disk full n2 for 10ms
  - 3.001s: admin n2 SET c 1
  - 4s: admin n1 MIGRATE 10.0.0.2 7000 b 0 5000
  - when move reaches committing +10ms: power off n2 restart after 100ms once
  - 13s: expect n1 answers GET b -> ASK
  - 13s: expect n2 answers ASKING, GET b -> old

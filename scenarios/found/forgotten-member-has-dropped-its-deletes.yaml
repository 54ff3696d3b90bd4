# A member of lww deletes keys while its only mate is down for longer than lww-absent-max. It is
# forgotten behind a cut before that mate is rebuilt.
#
# Source: random scenarios.
#
# Shows: the keys existed again, and the ledger of the forgotten member called itself complete.
#
# Must hold: its ledger lists the deletes, or says that it is incomplete.

scenario: forgotten member has dropped its deletes
version: 1
source: random scenarios
shows: deleted keys return after a FORGET, and nobody says so
holds: the forgotten member says that its ledger is incomplete
seed: 1..10
run: 20s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, replication: lww, lww-absent-max: 1s}

workload:
  - fading: clients 1  rate 10/s  keys unique  preload 20  only shard a  mix del 1  until 1500ms

timeline:
  - 0s: kill n1 restart after 6s
  - 5s: isolate n4 for 5s
  - 8s: forget n4 on n1

always:
  - no deleted key returns

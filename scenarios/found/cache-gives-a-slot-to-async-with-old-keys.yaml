# A cache calls a range move off while its `async` target is down, and then gives it the slot.
#
# Source: a review of the code.
#
# Shows: the target serves its old copy.
#
# Must hold: the target must accept the slot first.

scenario: cache gives a slot to async with old keys
version: 1
source: a review of the code
shows: the target serves its old copy
holds: the target must accept the slot first
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 3s, appendfsync: always, n1: {replication: cache}}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: power off n2 restart after 4s once
  - 2.5s: admin n1 CLUSTER CANCELSLOTMIGRATIONS
  - 3.5s: expect n1 answers DEL b -> 1
  - 3.6s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 8.5s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 9s: expect n2 answers GET b -> nil

# A primary takes a slot from an absent shard, deletes a key, restarts, and is told to give the slot up.
#
# Source: orrery hunt --reassign.
#
# Shows: the first owner would serve the deleted key again.
#
# Must hold: the restart does not lift the guard.

scenario: taken slot and a restart of its new owner
version: 1
source: orrery hunt --reassign
shows: the first owner would serve the deleted key again
holds: the restart does not lift the guard
seed: 1..50
run: 17s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n1 for 9s
  - 4s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 7s: expect n2 answers DEL b -> 0
  - 7.1s: kill n2 restart after 0s
  - 10s: expect n2 answers CLUSTER DELSLOTS 3300 -> TRYAGAIN
  - 14s: expect n2 answers CLUSTER DELSLOTS 3300 -> OK
  - 15s: expect n1 answers CLUSTER ADDSLOTS 3300 -> OK
  - 16s: expect n1 answers EXISTS b -> 0

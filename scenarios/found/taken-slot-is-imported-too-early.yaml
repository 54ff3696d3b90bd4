# A shard imports a slot that was taken from it, while its replica still has the old keys. The primary dies.
#
# Source: a directed trial.
#
# Shows: the replica takes the old keys for imported ones.
#
# Must hold: the old keys stay away.

scenario: taken slot is imported too early
version: 1
source: a directed trial
shows: the replica takes the old keys for imported ones
holds: the old keys stay away
seed: 5792
run: 16s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 0.1s: expect n1 answers MSET b old {b}d old {b}u old
  - 2s: isolate n1 for 7.000s
  - 2s: isolate n4 for 9.000s
  - 5s: admin n2 CLUSTER DELSLOTSRANGE 0 5460
  - 5.2s: admin n2 CLUSTER ADDSLOTSRANGE 0 5460
  - 8s: expect n2 answers SET b new, DEL {b}d
  - 9.01s: disk full n1 for 1s
  - 11.01s: admin n1 CLUSTER SETSLOT 3300 IMPORTING n2
  - 12.11s: power off n1 restart after 3s
  - 15s: expect n2 answers MGET b {b}d {b}u -> new nil nil

# A slot that was taken from a shard goes back while the disks of that shard are full.
#
# Source: a directed trial.
#
# Shows: a power cut brings back a key that was deleted meanwhile.
#
# Must hold: the slot goes back only when the old keys are safely deleted.

scenario: taken slot returns to a full disk
version: 1
source: a directed trial
shows: a power cut brings back a key that was deleted meanwhile
holds: the slot goes back only when the old keys are safely deleted
seed: 1..20
run: 23s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
timeline:
  - 0.1s: expect n1 answers SET b old
  - 2s: pause n1 n4 for 7s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 8s: expect n2 answers DEL b
  - 8.9s: disk full n1 n4 for 6s
  - 11s: admin n1 CLUSTER SETSLOT 3300 NODE n1
  - 11.5s: power off n1 n4 restart after 1s
  - 20s: admin n1 CLUSTER SETSLOT 3300 NODE n1
  - 22s: expect n1 answers GET b -> nil

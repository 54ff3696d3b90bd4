# A primary drops the keys of a taken slot while its replica is away. It restarts, and gets the slot back.
#
# Source: a directed trial.
#
# Shows: the slot returns while the replica still has a key that was deleted meanwhile.
#
# Must hold: the restart does not end the wait for the replica.

scenario: taken slot and a restart of its old owner
version: 1
source: a directed trial
shows: the slot returns while the replica still has a key that was deleted meanwhile
holds: the restart does not end the wait for the replica
seed: 1..20
run: 26s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
timeline:
  - 0.1s: expect n1 answers SET b old
  - 2s: isolate n1 for 7s
  - 2s: isolate n4 for 13s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 8s: expect n2 answers DEL b
  - 10.5s: kill n1 restart after 0s
  - 13.5s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 14.9s: expect n2 answers GET b -> nil
  - 19s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 22s: expect n1 answers GET b -> nil

# A slot that was taken from a shard goes back while the replica of that shard is still cut off.
#
# Source: a directed trial.
#
# Shows: the replica is elected, and serves a key that was deleted meanwhile.
#
# Must hold: the slot goes back only when the old keys are safely deleted.

scenario: taken slot returns to a stale replica
version: 1
source: a directed trial
shows: the replica is elected, and serves a key that was deleted meanwhile
holds: the slot goes back only when the old keys are safely deleted
seed: 1..20
run: 23s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
timeline:
  - 0.1s: expect n1 answers SET b old
  - 2s: isolate n1 for 7s
  - 2s: isolate n4 for 10s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 8s: expect n2 answers DEL b
  - 10.5s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 12s: kill n1
  - 20s: admin n4 CLUSTER SETSLOT 3300 NODE n4
  - 22s: expect n4 answers GET b -> nil

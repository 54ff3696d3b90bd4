# All slots of an absent shard are taken. One moves on to a third shard, which gives it to the absent owner.
#
# Source: a directed trial.
#
# Shows: the first owner serves a key that was deleted meanwhile.
#
# Must hold: the third shard waits for the first owner, too.

scenario: taken slot is returned by a third shard
version: 1
source: a directed trial
shows: the first owner serves a key that was deleted meanwhile
holds: the third shard waits for the first owner, too
seed: 1..10
run: 18s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s, coordination: epoch-vote, appendfsync: always}
timeline:
  - 0.1s: expect n1 answers SET b old
  - 2s: power off n1 n4 restart after 10s
  - 5s: admin n2 CLUSTER DELSLOTSRANGE 0 5460
  - 5.2s: admin n2 CLUSTER ADDSLOTSRANGE 0 5460
  - 7.5s: expect n2 answers DEL b
  - 8s: admin n3 CLUSTER MIGRATION IMPORT 3300 3300
  - 10s: admin n3 CLUSTER SETSLOT 3300 NODE n1
  - 17s: expect owner of slot 3300 answers GET b -> nil

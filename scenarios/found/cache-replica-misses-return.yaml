# The slots of a cache leave and return while its replica is cut off.
#
# Source: a directed trial.
#
# Shows: the replica drops its keys if it is elected before it has caught up.
#
# Must hold: a deleted key stays deleted.

scenario: cache replica misses return
version: 1
source: a directed trial
shows: the replica drops its keys if it is elected before it has caught up
holds: a deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n1 n2 for 4s
  - 2s: isolate n2 for 7s
  - 5.5s: expect owner of slot 3300 answers SET b new, DEL b
  - 8.9s: kill n1
  - 15s: expect owner of slot 3300 answers GET b -> nil

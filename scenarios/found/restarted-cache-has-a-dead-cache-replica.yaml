# A cache restarts with an open slot and a dead replica. Only a node of another shard is `async`.
#
# Source: a review of the code.
#
# Shows: it takes its replica for `async`, and waits for it.
#
# Must hold: the move goes on.

scenario: restarted cache has a dead cache replica
version: 1
source: a review of the code
shows: it takes its replica for `async`, and waits for it
holds: the move goes on
seed: 1
run: 60s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, replication: cache, n3: {replication: async}}
timeline:
  - 1s: power off n4
  - 3s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 3500ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 4s: expect n1 answers SET {06S}x v -> ASK
  - 5s: kill n1 restart after 50ms
  - 30s: expect n1 answers SET {06S}x v -> ASK
  - 40s: migrate slots 0 from n1 to n2
  - 55s: expect n2 answers SET {06S}x v -> OK

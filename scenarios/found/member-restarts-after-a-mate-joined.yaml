# n4 joins the shard of n1, which restarts behind a cut three seconds later.
#
# Source: a directed trial.
#
# Shows: a member that has not stored its new mate takes itself for the whole shard.
#
# Must hold: a read at level all fails, and does not return the old value.

scenario: member restarts after a mate joined
version: 1
source: a directed trial
shows: a member that has not stored its new mate takes itself for the whole shard
holds: a read at level all fails, and does not return the old value
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings: {replication: lww, node-timeout: 5s, appendfsync: always}
timeline:
  - 7s: expect n1 answers SET b old
  - 8s: admin n4 CLUSTER REPLICATE n1
  - 11s: isolate n1
  - 11s: kill n1 restart after 100ms
  - 12s: expect n4 answers SET b new
  - 13s: expect n1 answers LWW READ ALL, GET b -> *NOREPLICAS*

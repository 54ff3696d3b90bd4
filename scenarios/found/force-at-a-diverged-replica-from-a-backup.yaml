# A shard has lost its data and has new writes. A replica returns from a backup with the old data, and the operator
# chooses them. The guard against forced failovers at partial copies must not take the backup for one.
#
# Source: a review of the code.
#
# Shows: FAILOVER FORCE is accepted.
#
# Must hold: the old data are served.

scenario: force at a diverged replica from a backup
version: 1
source: a review of the code
shows: FAILOVER FORCE is accepted
holds: the old data are served
seed: 1
run: 24s
cluster:
  nodes: n1..n4
  shards: {b: n1, c: n2, a: n3 n4}
  slots: {b: 0..3299, a: 3300, c: 3301..16383}
  settings: {node-timeout: 500ms, replica-validity: 1s}
timeline:
  - 0.5s: expect n3 answers MSET {b}old 1 {b}older 2 {b}oldest 3, WAIT 1 200 -> 1
  - 0.7s: kill n4 taking a backup restart after 100ms
  - 2s: forget n4 on n3
  - 5s: kill n3 losing disk restart after 300ms
  - 8s: expect n3 answers MSET {b}new 1 {b}1 1 {b}2 2 {b}3 3 {b}4 4
  - 8.5s: kill n4 restoring the backup restart after 100ms
  - 9s: meet n4 via n3
  - 12s: expect n3 answers INFO replication -> *diverged_replica0:00000004*
  - 14s: expect n4 answers CLUSTER FAILOVER FORCE -> OK
  - 23s: expect owner of slot 3300 answers GET {b}old -> 1

# A cache's source loses power just after a MIGRATE.
#
# Source: a sweep of the moments of faults.
#
# Shows: it had the key again, and had forgotten that the slot was open. A key that a client had
# deleted at the target returned.
#
# Must hold: a cache syncs its table of open slots, and drops their keys when it restarts.

scenario: cache source loses power after migrate
version: 1
source: a sweep of the moments of faults
shows: a deleted key returns
holds: the source drops its copy
seed: 2
run: 9s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings: {node-timeout: 500ms, appendfsync: everysec, replication: cache, coordination: epoch-vote}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1600ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 1620ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 1650ms: power off n1 restart after 50ms
  - 4000ms: expect n1 answers GET {06S}k -> ASK
always:
  - the data model explains every answer and the final data

# A replica of a cache starts with `async` and follows its primary. The next primary does not know of that, and does
# not wait for it. The replica is then forced to take over.
#
# Source: a review of the code.
#
# Shows: only sync with the latest primary counts.
#
# Must hold: an old value does not replace a later write.

scenario: former cache has followed an earlier primary
version: 1
source: a review of the code
shows: only sync with the latest primary counts
holds: an old value does not replace a later write
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {node-timeout: 1s, replication: cache}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1300ms: cut n4 <-> n5
  - 1400ms: restart n4 with replication=async
  - 2500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 2550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 3s: isolate n4 for 3500ms
  - 3100ms: kill n1
  - 6s: expect n5 answers SET {06S}k new -> ASK
  - 6100ms: expect n2 answers ASKING, SET {06S}k new -> OK
  - 6200ms: kill n5
  - 10s: admin n4 CLUSTER FAILOVER FORCE
  - 13s: migrate slots 0 from primary of shard a to n2
  - 19s: expect n2 answers GET {06S}k -> new

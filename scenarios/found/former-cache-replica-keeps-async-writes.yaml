# A replica restarts from `cache` to `async` while a node of another shard is silent, and takes over with an open
# slot.
#
# Source: a review of the code.
#
# Shows: it drops the keys of that slot, although they are those of an `async` primary.
#
# Must hold: the keys stay.

scenario: former cache replica keeps async writes
version: 1
source: a review of the code
shows: it drops the keys of that slot, although they are those of an `async` primary
holds: the keys stay
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2 n5, c: n3}
  settings: {node-timeout: 5s, appendfsync: always, n4: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old -> OK
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1s: power off n5 restart after 5s
  - 1300ms: kill n4
  - 1400ms: start n4 with replication=async
  - 3s: expect n1 answers SET {06S}k durable -> OK, WAIT 1 500 -> 1
  - 4s: admin n4 CLUSTER FAILOVER
  - 20s: migrate slots 0 from n4 to n2
  - 30s: expect n2 answers GET {06S}k -> durable

# A replica restarts from `cache` to `async`. Its primary tells no settings, as releases before 0.4.0 do.
#
# Source: a review of the code.
#
# Shows: the replica later takes over, and drops the keys of an open slot as those of a cache.
#
# Must hold: the keys stay.
#
# With `coordination: raft` the result differs: the log needs the extensions of the bus.

scenario: former cache follows an old primary
version: 1
source: a review of the code
shows: the replica later takes over, and drops the keys of an open slot as those of a cache
holds: the keys stay
seed: 1
run: 40s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, bus-extensions: no, n4: {replication: cache}}
timeline:
  - 1300ms: kill n4
  - 1400ms: start n4 with replication=async
  - 10s: expect n1 answers SET {06S}k durable -> OK, WAIT 1 500 -> 1
  - 11s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 12s: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 14s: kill n1
  - 20s: expect n4 answers GET {06S}k -> durable

# A replica of a cache misses a move, starts with `async`, and is forced to take over while it still catches up. It
# has a key that was moved and deleted.
#
# Source: a review of the code.
#
# Shows: only a replica that has been in sync keeps the keys of an open slot.
#
# Must hold: the deleted key stays away.

scenario: former cache takes over before it has caught up
version: 1
source: a review of the code
shows: only a replica that has been in sync keeps the keys of an open slot
holds: the deleted key stays away
seed: 1
run: 18s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: cache}
network:
  n1 <-> n4: latency 1ms bandwidth 1Mbit
workload:
  - fill: clients 2 rate 200/s keys unique only slots 1..99 mix set 1 value 4KiB from 1.8s until 2.3s
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1700ms: kill n4
  - 2500ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 2600ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 3s: start n4 with replication=async
  - 4s: kill n1
  - 7s: admin n4 CLUSTER FAILOVER FORCE
  - 10s: expect n4 answers GET {06S}k -> ASK
  - 11s: migrate slots 0 from primary of shard a to n2
  - 17s: expect n2 answers GET {06S}k -> nil

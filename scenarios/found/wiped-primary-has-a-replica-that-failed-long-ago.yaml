# A primary returns without its data. One of its replicas failed long ago, and the primary must not wait for that one
# before it hands over.
#
# Source: a review of the code.
#
# Shows: a restarted primary waits only for replicas that may run.
#
# Must hold: the shard is served at once.

scenario: wiped primary has a replica that failed long ago
version: 1
source: a review of the code
shows: a restarted primary waits only for replicas that may run
holds: the shard is served at once
seed: 1
run: 45s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 15s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 3s: power off n5
  - 40s: kill n1 losing data restart after 100ms
  - 41s: expect slots of shard a served
finally:
  - no acknowledged write is lost

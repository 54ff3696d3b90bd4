# A primary loses its last writes in a power cut. The fullest replica answers probes, but its connection is blocked.
# The primary waited for its request for ever, although another replica had more data than the primary.
#
# Source: a review of the code.
#
# Shows: that wait ends after `replica-validity`.
#
# Must hold: the shard is served again.

scenario: fuller replica answers but cannot ask for data
version: 1
source: a review of the code
shows: that wait ends after `replica-validity`
holds: the shard is served again
seed: 1
run: 70s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 3s}
workload:
  - log: clients 2 rate 200/s keys unique only slots 0..99 mix set 1 value 20B timeout 500ms from 1s until 5s
timeline:
  - 4700ms: cut n1 -> n3 for 600ms
  - 5s: power off n1 restart after 500ms as crash
  - 5s: drop n2 -> n1 data 100%
eventually:
  - within 60s of crash: slots of shard a served

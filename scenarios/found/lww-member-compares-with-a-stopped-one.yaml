# A new `lww` member fetches its data from a member that stops. It waited 5 s for the reply and asked nobody else, so
# the last full member used up its wait after SIGTERM.
#
# Source: a review of the code.
#
# Shows: a comparison ends when the process of its peer does.
#
# Must hold: no acknowledged write is lost.

scenario: lww member compares with a stopped one
version: 1
source: a review of the code
shows: a comparison ends when the process of its peer does
holds: no acknowledged write is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  spares: n5
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {replication: lww}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 50kB until 1.8s
timeline:
  - 2s: bandwidth n1 n2 -> n5 20Mbit
  - 2s: join n5 as replica of shard a
  - 2.3s: stop n1 gracefully
  - 2.5s: stop n2 gracefully
  - 9s: forget n1 n2 on n4
finally:
  - no acknowledged write is lost

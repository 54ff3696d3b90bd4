scenario: restarts behind a cut
version: 1
source: random faults, shrunk
shows: a primary is stopped and then loses power behind a cut, so its replica never hears that their connection was closed
holds: the primary's host resets the connection after the heal, and the replica catches up
seed: 1..200
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, failover: no}
workload:
  - log: clients 1  rate 10/s  keys unique  until 15s
timeline:
  - 1s: cut n1 <-> n4  for 8700ms
  - 3850ms: stop n1  restart after 470ms
  - 5350ms: power off n1  restart after 4ms
finally:
  - replicas converge

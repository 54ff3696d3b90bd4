# Clients write to the end and keys expire, so no two views are alike: tests/sim/live_scenario.sh.
scenario: replicas converge under load
version: 1
run: 3s

cluster:
  nodes: n1..n6
  shards: 2 x 1 primary + 2 replicas

workload:
  - kv: clients 3  rate 900/s  keys unique  mix set 1  ttl 2s

finally:
  - replicas converge

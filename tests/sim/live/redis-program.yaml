# The user's program shares the place of the first client: tests/sim/live_redis.py.
scenario: a program behind a cut
version: 1
run: 3s

cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2 n5, c: n3}
  settings: {node-timeout: 60s, repl-diskless-sync-delay: 0}

workload:
  - web: clients 1  rate 10/s  keys unique  mix set 1  timeout 200ms

timeline:
  - 0s: cut web -> n2

# Nodes come back in each way, and a spare joins: tests/sim/live_redis.py.
scenario: restarts, a lost disk and a spare
version: 1
run: 12s

cluster:
  nodes: n1..n5
  spares: n6
  shards: {a: n1 n4, b: n2 n5, c: n3}
  settings: {node-timeout: 3s, maxmemory-policy: allkeys-lru, repl-diskless-sync-delay: 0, n2: {repl-timeout: 77}}

workload:
  - kv: clients 2  rate 50/s  keys unique  mix set 1  timeout 1s  until 11s

timeline:
  - 0s: expect n1 answers CONFIG GET maxmemory-policy -> *allkeys-lru*
  - 0s: expect n1 answers CONFIG GET repl-timeout -> *60
  - 0s: expect n2 answers CONFIG GET repl-timeout -> *77
  - 0s: kill n4 losing disk restart after 100ms
  - 0s: join n6
  - 0s: stop n3 restart after 100ms
  - 1s: power off n5 restart after 200ms
  - 2s: pause n2 for 200ms

finally:
  - n4 is a replica of n1
  - n5 is a replica of n2
  - members of n1..n6 = n1..n6
  - all slots served
  - no acknowledged write is lost

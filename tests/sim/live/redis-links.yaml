# Nobody is declared failed in this time, so each fault shows by itself: tests/sim/live_redis.py.
scenario: delays, one-way cuts and a takeover
version: 1
run: 8s

cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2 n5, c: n3}
  settings: {node-timeout: 60s, repl-diskless-sync-delay: 0}

network:
  n2 -> n5: latency 400ms

timeline:
  - 0s: cut n3 -> n2
  - 0s: cut n1 <-> n2..n5
  - 1s: expect n3 answers SET a 1
  - 2s: failover n4 takeover
  - 2s: migrate slots 15495 from n3 to n2
  - 7s: expect n2 answers CLUSTER COUNTKEYSINSLOT 15495 -> 0

always:
  - at most one node serves writes of a slot

finally:
  - moves of slots are done

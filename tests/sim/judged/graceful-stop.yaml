# A primary that stops gracefully hands over first, and one that just stops is missed for a while.
# The fleet has all its keys in slots of shard a, so it does not notice the second stop.
scenario: graceful stop
version: 1
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - few: clients 2  rate 100/s  keys uniform 50  only slots 10..73  mix set 1  timeout 200ms
timeline:
  - 1s: stop n1 gracefully  restart after 2s
  - 1100ms: expect n1 is down
  - 1100ms: expect n4 is primary
  - 5s: stop n2
  - 5100ms: expect n5 is primary # fails
finally:
  - n1 is a replica of n4
  - availability of few >= 100% from 2s

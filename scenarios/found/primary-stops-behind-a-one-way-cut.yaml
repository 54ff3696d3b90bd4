# A primary gets SIGTERM while its frames do not reach its replica. The requests of that replica still arrive, but
# they are no reason to wait for it.
#
# Source: a review of the code.
#
# Shows: a stopping primary waits only for a replica that answers.
#
# Must hold: the shard is unserved for 3 s at most.

scenario: primary stops behind a one way cut
version: 1
source: a review of the code
shows: a stopping primary waits only for a replica that answers
holds: the shard is unserved for 3 s at most
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}
workload:
  - log: clients 2 rate 40/s keys unique only slots 0..99 mix set 1 value 100B until 12s
timeline:
  - 2.9s: cut n1 -> n2
  - 3s: stop n1 gracefully
finally:
  - unavailable time of log <= 3s

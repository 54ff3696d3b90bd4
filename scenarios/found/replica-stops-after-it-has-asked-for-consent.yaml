# A replica gets SIGTERM just after CLUSTER FAILOVER. If it gave up the failover, its primary would pause for two
# leases.
#
# Source: a review of the code.
#
# Shows: a stopping replica finishes its failover and hands over again.
#
# Must hold: the shard pauses for less than a second.

scenario: replica stops after it has asked for consent
version: 1
source: a review of the code
shows: a stopping replica finishes its failover and hands over again
holds: the shard pauses for less than a second
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s}
network:
  default: latency 5ms
workload:
  - log: clients 3 rate 100/s keys unique timeout 300ms until 15s
timeline:
  - 2s: failover n2
  - 2.003s: stop n2 gracefully restart after 1s
finally:
  - unavailable time of log <= 1s

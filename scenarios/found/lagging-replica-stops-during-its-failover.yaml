# A replica that lags by seconds gets CLUSTER FAILOVER and SIGTERM. If it stopped after 5 s, its primary would pause
# for two leases.
#
# Source: a review of the code.
#
# Shows: a stopping replica waits for the last writes of a paused primary.
#
# Must hold: the pause ends when the replica has caught up.

scenario: lagging replica stops during its failover
version: 1
source: a review of the code
shows: a stopping replica waits for the last writes of a paused primary
holds: the pause ends when the replica has caught up
seed: 1
run: 50s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 15s}
network:
  n1 <-> n2: latency 1ms bandwidth 1Mbit
workload:
  - fill: clients 2 rate 200/s keys unique only slots 0..99 mix set 1 value 4KiB from 1s until 2.2s
  - log: clients 2 rate 20/s keys unique only slots 0..99 mix set 1 timeout 300ms until 48s
timeline:
  - 2.3s: failover n2
  - 2.5s: stop n2 gracefully
finally:
  - unavailable time of log <= 10s
  - no acknowledged write is lost

# The process of a primary dies while one of its two replicas lags by half a second. The replicas knew each other's
# offsets only from the last heartbeat, so both stood at once, and the one that lagged could win.
#
# Source: a review of the code.
#
# Shows: replicas exchange their offsets before an election.
#
# Must hold: the replica with more data wins.

scenario: lagging replica wins after a kill
version: 1
source: a review of the code
shows: replicas exchange their offsets before an election
holds: the replica with more data wins
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
network:
  default: latency lognormal 500us p99 3ms
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 100B until 10s
timeline:
  - 1s: latency n1 -> n2 500ms
  - 7s +-1500ms: kill n1
finally:
  - acknowledged writes lost <= 1
  - promotions of n2 = 0

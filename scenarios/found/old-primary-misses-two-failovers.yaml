# A primary is cut off. Its shard fails over twice, is drained, and loses its other members. Then
# the cut ends.
#
# Source: a directed trial.
#
# Shows: the old primary listed only the writes after the offset at which the last successor began,
# and so none.
#
# Must hold: it lists all writes that its replicas had not confirmed.

scenario: old primary misses two failovers
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 22s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {node-timeout: 1s}
workload:
  - log: clients 1  attached to n1  rate 20/s  keys unique  only shard a  mix set 1  until 3s
  - more: clients 2  rate 100/s  keys unique  only shard a  mix set 1  until 6s
timeline:
  - 1s:  isolate n1 with its clients as away
  - 7s:  failover best replica of shard a
  - 9s:  drain primary of shard a strategy immediate via n3
  - 11s: admin n4 n5 CLUSTER REPLICATE n2
  - 12s: admin n4 n5 CLUSTER REPLICATE n2
  - 14s: heal away
finally:
  - every lost write is in the ledger

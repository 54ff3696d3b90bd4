# The primary n1 returns empty under a new id, while its replica n2 is cut off. A new replica joins,
# and is in step with n1 at once.
#
# Source: orrery hunt --mistakes.
#
# Shows: the empty replica is not elected while n2 is silent.
#
# Must hold: the old keys stay.

scenario: new replica of a replaced primary
version: 1
source: orrery hunt --mistakes
shows: the empty replica is not elected while n2 is silent
holds: the old keys stay
seed: 1
run: 35914ms
cluster:
  nodes: n1..n4 n6
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
  spares: n6
workload:
  - spread: clients 1 rate 1/s keys unique preload 60 until 7410ms
timeline:
  - 3000ms: kill primary of shard a losing id restart after 24ms
  - 3s:     isolate n2
  - 3.05s:  join n6 as replica of shard a
settle:
  at: 6410ms
finally:
  - keys lost of spread = 0

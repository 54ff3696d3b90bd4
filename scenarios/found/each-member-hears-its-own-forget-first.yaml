# Two operators forget the two members of a shard. Each member hears of its own FORGET first.
#
# Source: a directed trial.
#
# Shows: each member counted on the copy of the other.
#
# Must hold: a forgotten member lists its keys when it hears of the other FORGET.

scenario: each member hears its own forget first
version: 1
source: a directed trial
shows: each member counted on the copy of the other
holds: a forgotten member lists its keys when it hears of the other FORGET
seed: 149
run: 9s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, coordination: epoch-vote}
network:
  default: latency uniform 1ms 30ms
workload:
  - log: clients 1  rate 30/s  keys unique  only shard a  mix set 1  until 1s
timeline:
  - 2s: forget n1 on n3
  - 2.08s: forget n2 on n4
  - 5s: stop forgotten nodes
  - 6s: adopt orphaned slots on n3
finally:
  - every lost write is in the ledger
  - all slots served

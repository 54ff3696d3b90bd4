# An operator raises node-timeout from 1 s to 15 s under raft, and so the heartbeat from 0.2 s to 3
# s.
#
# Must hold: the primaries get a long lease before their short one ends.
scenario: node timeout grows under raft
version: 1
source: a sweep with a node that stays dead
shows: the primaries lose their leases without a fault
holds: no request fails
seed: 1..3
run: 7s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
workload:
  - w: clients 2 rate 100/s keys uniform 100 mix set 1 timeout 300ms
timeline:
  - 2.5s: admin any CONFIG SET node-timeout 15s
finally:
  - availability >= 100%

# A wiped primary finds a move that it did not know, and fails before it has compared the keys.
#
# Source: random scenarios.
#
# Shows: its successor knows that the copies at the target are older, whatever their versions say.
#
# Must hold: the writes since the wipe stay.

scenario: failover while a missed move is taken back
version: 1
source: random scenarios
shows: its successor knows that the copies at the target are older, whatever their versions say
holds: the writes since the wipe stay
seed: 3049
run: 10s
cluster:
  nodes: n1..n7
  shards: {a: n1 n6, b: n2 n3 n7, c: n4, d: n5}
  slots: {a: 0..3299, b: 3300..4000, c: 4001..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 1000ms, appendfsync: always, voters: all}
workload:
  - hot: clients 2 rate 40/s keys uniform 12 only slots 3300..3301 mix set 2 get 2 del 1
timeline:
  - 0s:   failover n6
  - 1s:   migrate slots 3300..3301 from n2 to n1 for 30ms
  - 4.4s: kill shard b losing disk restart after 800ms
  - 5.4s: kill n2
always:
  - the data model explains every answer and the final data

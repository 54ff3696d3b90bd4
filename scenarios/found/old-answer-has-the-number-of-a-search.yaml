# A primary loses its disk during a move. The target then answers a question from before the loss.
#
# Source: random scenarios.
#
# Shows: the numbers of questions do not repeat after a wipe.
#
# Must hold: the search finds the move, and no deleted key returns.

scenario: old answer has the number of a search
version: 1
source: random scenarios
shows: the numbers of questions do not repeat after a wipe
holds: the search finds the move, and no deleted key returns
seed: 679
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  slots: {a: 0..3299, b: 3300..4000, c: 4001..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 500ms, appendfsync: always, voters: all}
workload:
  - hot: clients 2 rate 40/s keys uniform 12 only slots 3300..3301 mix set 2 get 2 del 1
timeline:
  - 1s: migrate slots 3300..3301 from n2 to n1 for 30ms
  - 4s: kill n2 restart after 3s
  - 5s: kill shard b losing disk restart after 0s
  - 8s: migrate slots 3300..3301 from n3 to n1
always:
  - the data model explains every answer and the final data

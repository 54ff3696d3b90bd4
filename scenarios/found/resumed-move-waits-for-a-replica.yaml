# An operator resumes a move that its wiped source had begun to roll back. The replica of the source has yet to hear of that.
#
# Source: random scenarios.
#
# Shows: commands on missing keys wait until the slot redirects.
#
# Must hold: no key exists at both ends.

scenario: resumed move waits for a replica
version: 1
source: random scenarios
shows: commands on missing keys wait until the slot redirects
holds: no key exists at both ends
seed: 1192
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  slots: {a: 0..3299, b: 3300..4000, c: 4001..9999, d: 10000..16383}
  settings:
    coordination: epoch-vote
    node-timeout: 500ms
    appendfsync: always
    voters: primaries
workload:
  - hot: clients 1 rate 40/s keys uniform 12 only slots 3300..3301 mix set 2 get 2 del 1
timeline:
  - 3.5s: migrate slots 3300..3301 from n2 to n1 for 10ms
  - 3.9s: isolate n2 for 900ms
  - 3.9s: power off shard b losing disk restart after 0s
  - 4.9s: migrate slots 3300..3301 from n2 to n1 for 100ms
always:
  - the data model explains every answer and the final data

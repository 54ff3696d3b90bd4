# A node restarts while its only peer is paused, and its first probe waits for 14 s.
#
# Source: random scenarios.
#
# Shows: a slow answer tells little about the clock of its sender.
#
# Must hold: no key expires early.

scenario: restart beside a paused node
version: 1
source: random scenarios
shows: a slow answer tells little about the clock of its sender
holds: no key expires early
seed: 1
run: 25s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
workload:
  - w: clients 1 rate 20/s keys uniform 30 mix set 1 get 1
timeline:
  - 2s: pause n1 for 14s
  - 2s: kill n2 restart after 0s
always:
  - the data model explains every answer and the final data

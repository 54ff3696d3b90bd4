# A member of a full lww cache is replaced at the same address, and nobody forgets the old one.
#
# Source: random scenarios.
#
# Shows: messages for the old member reach the new one.
#
# Must hold: the new member ignores them, so they start no flood of heartbeats and comparisons.

scenario: replacement gets messages of the old member
version: 1
source: random scenarios
shows: messages for the old member reach the new one
holds: the new member ignores them, so they start no flood of heartbeats and comparisons
seed: 1
run: 15s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {replication: lww, maxmemory: 48KiB, maxmemory-policy: allkeys-random}
workload:
  - w: clients 1 rate 30/s keys uniform 60 mix set 1 value 2kB
timeline:
  - 2s: kill n3 losing id restart after 0s
always:
  - the data model explains every answer and the final data
finally:
  - messages per second per node <= 350

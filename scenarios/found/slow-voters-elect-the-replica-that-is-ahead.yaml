# A primary restarts without its data, and every sync takes 600 ms.
#
# Source: a trial with slow disks.
#
# Shows: the primary repeated its wish for a hand-over each second. Each wish began a new election
# before the votes of the last one had arrived.
#
# Must hold: the replica is elected.

scenario: slow voters elect the replica that is ahead
version: 1
source: a trial with slow disks
shows: slow votes still count
holds: all slots served
seed: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: epoch-vote, node-timeout: 5s}
network:
  default: latency 250us
  clients: latency 250us bandwidth 1Gbit
disk:
  default: sync 600ms
workload:
  - w: clients 2 rate 10/s keys uniform 200 mix set 1 timeout 5s until 35s
timeline:
  - 20s: kill n2 losing data restart after 100ms
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
finally:
  - all slots served
  - all views agree
  - replicas converge

# A warming writes bursts that are larger than the backlog and the window together.
#
# Source: orrery hunt.
#
# Shows: the healthy replica fell out of the backlog with each burst, and needed a full copy.
#
# Must hold: the primary keeps the writes that a replica which answers has yet to get.

scenario: bursts exceed a small backlog
version: 1
source: orrery hunt
shows: a healthy replica survives a burst of writes
holds: no full copy is needed
seed: 1..5
run: 8s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, backlog-size: 2KiB, sync-window-size: 32KiB}

workload:
  - warmed: clients 1  rate 1/s  keys uniform 100  mix strings 1 hashes 1  value 2kB  until 5s

timeline:
  - 1s: warm warmed and roll back

finally:
  - replicas converge
  - full syncs = 0

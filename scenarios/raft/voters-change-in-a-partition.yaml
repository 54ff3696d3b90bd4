# The voters change while a primary is cut off with two of the previous ones.
#
# Source: Ongaro's thesis, section 4.3; Gray and Cheriton, "Leases", 1989.
#
# Shows: n1, n2 and n3 vote. n3 is forgotten, and n4 is to take its vote. Just then n1 is cut off.
# If a majority of the new voters alone gave n2 a lease, n1 would still serve with its own.
#
# Must hold: whenever the cut begins, the two never serve together, and the shard is served once
# the cut has healed.

scenario: voters change in a partition
version: 1
source: Ongaro (2014), section 4.3
shows: new voters grant a lease while one of the previous voters is still valid
holds: a successor waits for the leases of both sets of voters
seed: 1..200
run: 30s

cluster:
  nodes: n1..n4
  shards: {a: n1..n4}
  settings: {coordination: raft, node-timeout: 2s}

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - near: clients 2  attached to n1  rate 40/s  keys unique  mix set 1  timeout 500ms  until 28s
  - far:  clients 2  attached to n2  rate 40/s  keys unique  mix set 1  timeout 500ms  until 28s

timeline:
  - 5s:           forget n3 on n1
  - 5.15s +-150ms: isolate n1  for 10s  as cut
  - 5.4s:         failover n2 force

always:
  - at most one node serves writes of a slot

eventually:
  - within 5s of end of cut: all slots served

finally:
  - every lost write is in the ledger

naive:
  - plant no-lease fails: at most one node serves writes of a slot

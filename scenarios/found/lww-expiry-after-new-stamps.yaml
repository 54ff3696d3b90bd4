# A member sets the expiry of a hash after it has given its increments new stamps.
#
# Source: the hunt, shrunk.
#
# Shows: an expiry notes the time of the member's last increment, which was far ahead.
#
# Must hold: fields that are written after the deadline stay.

scenario: lww expiry after new stamps
version: 1
source: the hunt, shrunk
shows: an expiry follows new stamps
holds: later fields stay
seed: 339
run: 14s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, voters: all}

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - sites: clients 3 attached to n1 n2 n3 asks nearest member rate 100/s keys uniform 6 shared mix strings 1 hashes 2 counters 4 expiries 3 timeout 300ms until 22s

timeline:
  - 0s:  kill n2 restart after 8s
  - 0s:  kill n3 restart after 8s
  - 0s:  clock n1 wall jump 18s for 8s
  - 0s:  kill n1 restart after 6s
  - 13s: cut n2 <-> n3 for 1s

always:
  - the data model explains every answer and the final data

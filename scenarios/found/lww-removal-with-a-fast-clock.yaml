# A member whose clock is 38 s ahead restores the expiry of a hash.
#
# Source: the hunt, shrunk.
#
# Shows: the stamp of that removal is later than that of the removal which ends the hash.
#
# Must hold: the removal gets a new stamp, so the next hash of that name inherits no expiry.

scenario: lww removal with a fast clock
version: 1
source: the hunt, shrunk
shows: a removal is stamped by a wrong clock
holds: the next hash stays
seed: 127
run: 17s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, voters: all}

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - sites: clients 3 attached to n1 n2 n3 asks nearest member rate 100/s keys uniform 6 shared mix strings 1 hashes 2 counters 4 expiries 3 timeout 300ms until 22s

timeline:
  - 3s:  kill n2 restart after 4.6s
  - 3s:  kill n3 restart after 4.9s
  - 3s:  clock n1 wall jump 18s for 5s
  - 3s:  kill n1 restart after 2.9s
  - 12s: clock n2 wall jump 38s for 5s
  - 12s: kill n2 restart after 1s

always:
  - the data model explains every answer and the final data

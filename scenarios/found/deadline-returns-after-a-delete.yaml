# A field survives a delete of its hash, and the deadline returns late.
#
# Source: the hunt, shrunk.
#
# Shows: n1 deletes a hash without knowing one field. The writer of the field restores the deadline,
# and that answer reaches n1 after a write that has seen it.
#
# Must hold: The model accepts that n1 shows the field until the answer arrives.

scenario: deadline returns after a delete
version: 1
source: the hunt, shrunk
shows: a member shows a surviving field before its deadline has returned
holds: the model accepts the field until the members are equal
seed: 869044
run: 17s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2 n3 n4}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    process-grace: 1s
    lww-compare-rate: 256KiB

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 1ms torn 0%

workload:
  - mixed: clients 2 rate 10/s keys uniform 60 mix strings 4 large 1 timeout 300ms retries 0 until 18.25s
  - sites: clients 6 pinned to n1 n2 n3 n4 rate 60/s keys uniform 4 shared mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 retries 0 timeout 300ms until 18.25s
  - log:   clients 2 attached to n1 n2 n3 n4 rate 60/s keys unique mix set 1 timeout 300ms until 18.25s

timeline:
  - 1s:     hold n1 -> n2 for 4s
  - 5s:     stop n1 gracefully restart after 1.28s
  - 2.75s:  failover n2
  - 6.02s:  cut n2 -> n3 for 6.66s
  - 9.95s:  failover n1
  - 12.21s: pause n1 for 3.63s
  - 15.53s: failover n2 force

always:
  - the data model explains every answer and the final data

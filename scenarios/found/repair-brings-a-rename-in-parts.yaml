# A member of an lww cache renames a hash just after a long cut.
#
# Source: orrery hunt.
#
# Shows: The repair brings n3 the delete of the old hash some milliseconds before the new fields.
#
# Must hold: The model accepts a field that is missing in between.

scenario: repair brings a rename in parts
version: 1
source: orrery hunt
shows: a RENAME that a repair brings field by field
holds: the model follows the manual
seed: 2253329
run: 20s

cluster:
  nodes: n1 n3 n4
  shards: {a: n1, b: n3 n4}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    coordination: raft
    slow-window: 500ms
    backlog-size: 16KiB
    maxmemory: 500KiB
    maxmemory-policy: volatile-random

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 1ms

workload:
  - sites:  clients 3 asks any member rate 60/s keys uniform 10 only slots 8192..8255 shared mix strings 2 renames 1 transactions 2 retries 0 timeout 300ms
  - filler: clients 1 rate 30/s keys uniform 60 only slots 8192..8255 value 8kB ttl 1h

timeline:
  - 3s:     cut outbound of n1 for 7s
  - 11.6s:  isolate n4 for 4.4s
  - 15s:    rebalance slots 8192..8255 to n1 strategy gradual keys 10000/s p99 0s retries 2
  - 15.99s: hold n3 -> n1 for 160ms

always:
  - the data model explains every answer and the final data

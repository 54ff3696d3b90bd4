# A cache with an open slot hands over to its `async` replica. That replica has followed it all along, so it has no
# stale keys, and must not empty the slot.
#
# Source: orrery hunt.
#
# Shows: a running replica that is no cache keeps the keys of an open slot.
#
# Must hold: no key is lost.

scenario: async replica of a cache takes over
version: 1
source: orrery hunt
shows: a running replica that is no cache keeps the keys of an open slot
holds: no key is lost
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    failover: no
    voters: all
    n2: {replication: cache}
workload:
  - kv: clients 1 rate 10/s keys uniform 10 only slots 8192..8192
timeline:
  - 1s:   migrate slots 8192..8195 from n2 to n1
  - 1s:   cut n2 -> n1
  - 1.6s: failover n3
always:
  - the data model explains every answer and the final data

# A node that has not heard of an owner's return gets SETSLOT NODE for one of its slots. The owner
# keeps the slot, accepts more writes, and is cut off again.
#
# Source: orrery hunt --reassign.
#
# Shows: the old command takes the slot at the second cut, and no log says so.
#
# Must hold: the data model explains every answer and the final data.

scenario: owner returns after its slot is asked for
version: 1
source: orrery hunt --reassign
shows: an old SETSLOT NODE takes a slot from an owner that has returned since
holds: the data model explains every answer and the final data
seed: 1623003
run: 10s
cluster:
  nodes: n1..n5
  shards: 5 x 1 primary
  settings: {node-timeout: 1s, appendfsync: everysec, replication: lww, backlog-size: 64KiB}
workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 7365..7365 timeout 200ms mix counters 2 hashes 1
timeline:
  - 3s:    isolate shard c for 1.7s
  - 4.6s:  hold any -> n2 for 400ms
  - 4.87s: admin n2 CLUSTER SETSLOT 7365 NODE n2
  - 5s:    cut outbound of shard c for 1.92s
always:
  - the data model explains every answer and the final data

# A cache is paused while the answer to its fetch is under way, and all members evict that field.
#
# Source: the hunt, shrunk.
#
# Shows: The field is back when the member goes on.
#
# Must hold: The model accepts the field.

scenario: paused cache gets an evicted field
version: 1
source: the hunt, shrunk
shows: an evicted field returns from the socket of a paused member
holds: the model accepts it
seed: 210937
run: 10s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    rank-delay: 2000ms
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    hash-slot-by: field

workload:
  - sites: clients 4 asks any member shared rate 200/s keys uniform 1 only slots 3300..3300 retries 0 timeout 300ms mix counters 1 expiries 3 transactions 2

timeline:
  - 1.4s:  cut n4 <-> shard b for 600ms
  - 2.06s: pause n4 for 2.74s

always:
  - the data model explains every answer and the final data

# A new node takes over an lww shard whose only member is down.
#
# Source: the hunt, shrunk.
#
# Shows: Under raft the change to lww takes a commit. The node accepted async writes meanwhile, gave
# the change up, and lost these writes when the member returned.
#
# Must hold: The node serves only after its change to lww, and its writes stay.

scenario: blank successor of an lww member
version: 1
source: the hunt, shrunk
shows: unsafe-promotion of a node without files under lww
holds: no write is lost
seed: 978446
run: 4s

cluster:
  nodes: n1 n2 n3 n4 n8
  shards: {a: n1 n2 n3, b: n4}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    coordination: raft
    hash-slot-by: field
    unsafe-promotion: yes
    lww-compare-rate: 0
  spares: n8

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 mix get 1 value 2kB until 6.176s
  - mixed: clients 2 rate 60/s keys uniform 20 only slots 15495..15558 mix hashes 2 expiries 1 timeout 1s until 6.176s

timeline:
  - 1s:     hold n1 -> n4 for 2.919s
  - 1.821s: stop shard b restart after 1.639s
  - 1.828s: join n8 as replica of shard b

always:
  - the data model explains every answer and the final data

# A target dies with copies of keys. Clients delete these keys at the source, which then restarts and
# fails over.
#
# Source: random faults on an open slot.
#
# Shows: only the memory of the source knew that the copies were void. The deleted keys returned with
# the target.
#
# Must hold: the table of open slots lists these keys.

scenario: source forgets what it sent
version: 1
source: random faults on an open slot
shows: deleted keys return
holds: the model explains all data
seed: 1..20
run: 18s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, appendfsync: always}

network:
  default: latency 5ms

workload:
  - kv: clients 2  rate 40/s  keys uniform 40  preload 40  only slots 2..2  mix del 1 get 1  timeout 300ms  from 2s

timeline:
  - 1s:     migrate slots 2..2 from primary of shard a to primary of shard b
  - 1045ms: kill shard b  restart after 7s  as down
  - 5s:     restart primary of shard a
  - 6s:     kill primary of shard a  restart after 3s

always:
  - the data model explains every answer and the final data

eventually:
  - within 9s of down +7s: moves of slots are done

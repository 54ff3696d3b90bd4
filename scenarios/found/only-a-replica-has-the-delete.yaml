# A source loses its power when only its replica has the deletion of moved keys. It restarts without
# that replica, which takes over later.
#
# Source: the hunt, shrunk.
#
# Shows: the source told the target to drop its copies, so no node had the keys in the end.
#
# Must hold: the target drops a copy only when all replicas follow the source.

scenario: only a replica has the delete
version: 1
source: the hunt, shrunk
shows: old keys are lost in silence
holds: the model explains all data
seed: 809445
run: 12s

cluster:
  nodes: n1 n2 n7 n8 n9 n10
  shards: {a: n1 n2, d: n7 n8, e: n9 n10}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    voters: all
    lww-compare-every: 3s
    coordination: raft

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 only slots 13109..13172 mix get 1 value 16B until 31.74s
  - mixed: clients 4 rate 30/s keys uniform 60 mix hashes 2 expiries 1 timeout 1s retries 0 until 31.74s
  - kv:    clients 4 rate 60/s keys zipf 100 0.99 only slots 13109..13172 mix set 4 get 5 expire 1 timeout 300ms until 31.74s

timeline:
  - 2.44s: migrate slots 13109..13124 from n9 to n7
  - 2.46s: power off n9 restart after 2.54s
  - 2.5s:  partition n10 | n7 n8 n9 for 7.5s
  - 8s:    power off n9 restart after 2.48s

always:
  - the data model explains every answer and the final data

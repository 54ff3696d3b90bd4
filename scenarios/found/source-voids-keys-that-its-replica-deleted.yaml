# The source of a move loses power when only its replica has the deletion of the moved keys. It
# restarts cut off, and declares the copies of the target void.
#
# Source: a directed search.
#
# Shows: the replica took over with that list and without the keys, so the target dropped the last
# copies.
#
# Must hold: the moved keys stay.

scenario: source voids keys that its replica deleted
version: 1
source: a directed search
shows: the replica took over with that list and without the keys, so the target dropped the last copies
holds: the moved keys stay
seed: 8729
run: 9009ms
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {coordination: epoch-vote, voters: primaries, node-timeout: 500ms, appendfsync: always, replication: async}
network:
  default: latency exp 500us
workload:
  - kv: clients 2 rate 300/s keys uniform 6 preload 6 only slots 0..0 mix set 2 del 1 get 1 from 2990ms until 3029ms
timeline:
  - 3000ms: migrate slots 0 from n1 to n2 for 1s
  - 3000ms: isolate n3 for 10ms
  - 3009ms: isolate n1 n3 with their clients for 3s
  - 3009ms: power off n3 n1 n2 restart after 0ms
  - 3709ms: admin primaries SET kv:171502 y
  - 4509ms: admin primaries GET kv:81999
  - 5509ms: admin primaries GET kv:81999
  - 7509ms: admin primaries CLUSTER SETSLOT 0 STABLE
settle:
  at: 6009ms
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served

# A source gives a transfer up, a client deletes one of its keys, and the tool sends the others again.
#
# Source: random faults on an open slot.
#
# Shows: the new transfer made the source forget the whole old one, so the target kept the deleted
# key.
#
# Must hold: the new transfer waits until the target has thrown the old copies away.

scenario: second transfer takes the list
version: 1
source: random faults on an open slot
shows: a deleted key returns
holds: the model explains all data
seed: 3091
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    coordination: raft
    replication: async
    voters: all

network:
  default: latency normal 10ms 2000us bandwidth 20Mbit

disk:
  default: sync exp 1ms

workload:
  - kv: clients 3 rate 10/s keys uniform 150 preload 150 only slots 2..2 mix set 1 get 3 del 2

timeline:
  - 1s:    migrate slots 2..2 from n1 to n3
  - 1.2s:  kill n3 restart after 0s
  - 1.27s: cut shard b -> shard a for 1.03s

always:
  - the data model explains every answer and the final data

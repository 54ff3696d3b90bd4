# A former primary returns just after keys have left its shard, and takes over at once.
#
# Source: the hunt, shrunk.
#
# Shows: moves do not wait for a member that cannot be elected. It caught up before it had the table
# of open slots, so it answered that the moved keys did not exist.
#
# Must hold: a replica gets the table before the data.

scenario: replica returns during a move
version: 1
source: the hunt, shrunk
shows: a replica catches up during a move and takes over
holds: it finds the moved keys
seed: 1..3
run: 4s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    coordination: raft
    replication: async
    voters: all

network:
  default: latency normal 1ms 200us

workload:
  - kv: clients 3 rate 40/s keys uniform 40 preload 40 only slots 2..2 mix set 1 get 3 del 2 until 3.14s

timeline:
  - 0s:    kill n1 restart after 2.08s
  - 2.06s: migrate slots 2..2 from n2 to n3
  - 2.14s: isolate n2

always:
  - the data model explains every answer and the final data

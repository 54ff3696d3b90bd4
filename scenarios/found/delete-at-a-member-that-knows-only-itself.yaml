# A node restarts behind a cut before it has stored the slots of the other shard, with hash-slot-by: field.
#
# Source: the hunt, shrunk.
#
# Shows: A DEL goes to every shard with slots, and the node knows only its own.
#
# Must hold: The node acknowledges no DEL.

scenario: delete at a member that knows only itself
version: 1
source: the hunt, shrunk
shows: a command for all shards at a node that knows no other
holds: no delete is acknowledged without the other shard
seed: 8151158
run: 10s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    hash-slot-by: field
    require-full-coverage: yes
    rank-delay: 100ms
    voters: all
    coordination: raft

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 1ms

workload:
  - all: clients 5 pinned to n1 n2 rate 10/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 timeout 300ms

timeline:
  - 0s: kill n2 restart after 0s
  - 0s: partition n1 | n2

always:
  - no deleted key returns

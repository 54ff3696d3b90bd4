# A node that does not know all shards gets a DEL, with hash-slot-by: field.
#
# Source: the hunt, shrunk.
#
# Shows: n3 restarts before it has stored who owns the slots of shard a. A DEL goes to every shard with slots,
# and n3 knows only its own.
#
# Must hold: n3 acknowledges no DEL that shard a has not run.

scenario: delete at a node without the map
version: 1
source: the hunt, shrunk
shows: a command for all shards at a node that knows only one
holds: no delete is acknowledged without the other shard
seed: 8143186
run: 140s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    coordination: raft
    hash-slot-by: field
    replica-validity: 1s
    log-rotate-size: 4KiB
    piece-size: 64B

workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 3300..3363 mix del 1 get 1 until 50s

timeline:
  - 0s: tear n3 next snapshot write at byte 99999999 restart after 0s
  - 0s: admin n3 BGSAVE
  - 0s: rebind n3 to address of n1

settle:
  at: 50s

finally:
  - every lost write is in the ledger unless incomplete

# A primary gets SIGTERM as a full copy begins on a saturated link. No answer of the replica came within the short node
# timeout, so the primary left with its last writes.
#
# Source: the hunt.
#
# Shows: a stopping primary waits for a full copy until the replica is declared failed, or for 5 s.
#
# Must hold: no acknowledged write is lost.

scenario: full copy holds up the answers to a stopping primary
version: 1
source: the hunt
shows: a stopping primary waits for a full copy until the replica is declared failed, or for 5 s
holds: no acknowledged write is lost
seed: 6485308
run: 21500ms
cluster:
  nodes: n1..n4
  shards: {a: n1..n2, b: n3..n4}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    slow-window: 2s
    slow-return: 3s
    forget: 60s
    backlog-size: 2KiB
    read-level: all
    storage-compression: zstd
    voters: all
  seeds: n3
network:
  default: latency normal 20ms 5ms
disk:
  default: sync exp 1ms  torn 50%  unordered 50%
workload:
  - kv:        clients 2 retries 0 rate 15/s keys uniform 10 only slots 8194..8194 timeout 200ms mix wide 1 until 11000ms
  - log:       clients 6 rate 120/s keys unique mix set 1 timeout 1s until 11000ms
  - wide:      clients 1 rate 40/s keys uniform 30 mix set 1 value 20kB timeout 1s until 11000ms
timeline:
  - 1000ms:                           cut primary of shard b <-> n4  for 400ms
  - 1000ms:                           bandwidth shard b -> n4 2Mbit  for 4s
  - when full sync begins to n4 +0ms: stop primary of shard b gracefully  restart after 863ms  once
settle:
  at: 10000ms
finally:
  - no acknowledged write is lost

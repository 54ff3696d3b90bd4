# A replica begins a snapshot just as a move asks it to sync its log.
#
# Source: the hunt, shrunk.
#
# Shows: the start of the snapshot synced the log, but nobody told the replication. With appendfsync
# no, the move waited for ever.
#
# Must hold: the replica acknowledges what the snapshot has synced.

scenario: snapshot hides a sync
version: 1
source: the hunt, shrunk
shows: a snapshot begins while a move waits for a sync
holds: the move ends
seed: 865263
run: 72s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: async
    slow-window: 500ms
    lww-compare-every: 1s
    log-rotate-size: 16KiB
    storage-compression: lz4
    coordination: raft
  spares: n7 n8

workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 10924..10987 mix get 1 value 20kB until 48s

timeline:
  - 10s:   cut n5 <-> n6 for 10s
  - 10s:   stop n5 restart after 5.6s
  - 42s:   isolate n6 for 3.2s
  - 43.6s: migrate slots 10924..10939 from n5 to n1 for 3.1s
  - 66.3s: migrate slots 10924..10927 from n5 to n1

settle:
  at: 57.3s

eventually:
  - within 14s of settle: moves of slots are done

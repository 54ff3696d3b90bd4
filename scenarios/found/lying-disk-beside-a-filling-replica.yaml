# A primary whose disk lies loses power while its wiped replica still catches up.
#
# Source: orrery hunt.
#
# Shows: neither member has all data, and the one with more takes over.
#
# Must hold: the model counts a disk that has lost synced data as no copy.

scenario: lying disk beside a filling replica
version: 1
source: orrery hunt
shows: both copies of a shard are incomplete
holds: the model explains the loss
seed: 1
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    process-evidence: no
    sync-window-size: 4KiB
    coordination: raft

network:
  default: latency normal 5ms 1ms

workload:
  - old: clients 1 rate 2/s keys unique preload 100
  - big: clients 1 rate 20/s keys uniform 5 only slots 8194..8257 value 100kB

timeline:
  - 0s:    fsync lies n4
  - 1.45s: kill n3 losing data restart after 1.55s
  - 3.45s: power off n4 restart after 550ms

always:
  - the data model explains every answer and the final data

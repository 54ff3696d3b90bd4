# An operator forces a replica that has missed a move to take over.
#
# Source: the hunt, shrunk.
#
# Shows: The moved keys are lost, and have left the small backlog. The old primary says that its
# ledger is incomplete.
#
# Must hold: Each other lost write is listed, as docs/failover.md says.

scenario: forced failover after a large move
version: 1
source: the hunt, shrunk
shows: moved keys that an incomplete ledger cannot list
holds: the node says that its ledger is incomplete
seed: 1
run: 80s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    spread-commands: refuse
    forget: 60s
    backlog-size: 16KiB
    lww-compare-rate: 256KiB
    log-rotate-size: 4KiB

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 mix get 1 value 16B until 40s
  - mixed: clients 2 rate 60/s keys uniform 60 only slots 5463..5526 mix strings 2 renames 1 transactions 2 timeout 300ms retries 0 until 40s
  - hot:   clients 2 rate 30/s keys uniform 30 preload 10 only slots 5463..5463 mix set 1 get 1 del 1 timeout 300ms until 40s

timeline:
  - 10s: stop n3 n4 restart after 5s
  - 10s: rebalance slots 2650..4649 to n2 strategy off-peak window 00:00-06:00 retries 2
  - 15s: kill n2 restart after 5s
  - 15s: isolate n3 for 5s
  - 20s: failover n3 force

settle:
  at: 40s

finally:
  - every lost write is in the ledger unless incomplete

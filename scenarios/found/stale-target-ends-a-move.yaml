# A tool resumes a move at a target that has just restarted with an old map.
#
# Source: orrery hunt.
#
# Shows: The target said that it owned the slot already. The tool ended, and left the slot open at
# its real owner.
#
# Must hold: The tool finishes the move, and a later plan ends.

scenario: stale target ends a move
version: 1
source: orrery hunt
shows: a restarted node answers from an old map
holds: the tool waits for it
seed: 1
run: 22s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: cache
    voters: all
    coordination: raft

workload:
  - many: clients 1 think exp 100ms keys unique only slots 2..2

timeline:
  - 0s:   isolate n4
  - 0s:   kill n1 restart after 5.3s
  - 1.7s: rebalance slots 2..65 to n4 strategy gradual keys 10000/s p99 0s
  - 3.3s: partition n1 n5 | n2 n3
  - 4.5s: migrate slots 2..17 from n4 to n1
  - 5s:   kill n2
  - 5s:   stop n5
  - 10s:  rebalance slots 2..17 to n1 strategy immediate

settle:
  at: 8.2s

eventually:
  - within 12s of settle: moves of slots are done

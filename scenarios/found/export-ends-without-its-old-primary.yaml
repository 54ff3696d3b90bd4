# A primary dies during an export. Its successor repeats the move, and is cut off. The old primary
# takes over again.
#
# Source: orrery hunt.
#
# Shows: the old primary still has the move in its table, and writes that the successor never had.
#
# Must hold: it lists them in its ledger when it deletes the slots.

scenario: export ends without its old primary
version: 1
source: orrery hunt
shows: an inherited export hides lost writes
holds: every lost write is listed
seed: 1
run: 50s

cluster:
  nodes: n1 n2 n4 n6 n7
  shards: {a: n1 n2, b: n4, c: n6 n7}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    unsafe-promotion: yes
    process-evidence: no
    process-grace: 1s
    slow-return: 3s
    coordination: raft

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 10ms

workload:
  - fading: clients 1 rate 10/s keys unique preload 200 only slots 0..63 mix del 1 get 1 until 9.651s

timeline:
  - 1s:     cut n6 -> n7 for 4s
  - 1.4s:   stop n1 gracefully restart after 2.6s
  - 2s:     rebalance slots 0..63 to n6 strategy immediate concurrent 20
  - 4s:     restart shard a
  - 4.24s:  cut inbound of n1 for 1.983s
  - 4.352s: stop n6 restart after 648ms
  - 5s:     kill n2
  - 7.422s: restart n2
  - 7.46s:  isolate shard a for 80ms
  - 7.65s:  isolate n1

settle:
  at: 10s

finally:
  - every lost write is in the ledger

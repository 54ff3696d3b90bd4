# The primary of a target is cut off with the copies of a move, is forgotten, and returns.
#
# Source: the hunt, shrunk.
#
# Shows: A client has deleted a key at the source meanwhile, and the slots have moved. The copy is a late
# write.
#
# Must hold: The model accepts the key, as docs/lww.md says for a forgotten member.

scenario: copies of a failed move return
version: 1
source: the hunt, shrunk
shows: a forgotten member returns with the copies of a failed move
holds: the model accepts the documented late write
seed: 8165556
run: 6.6s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    process-grace: 1s
    replica-validity: 1s
    lww-compare-rate: 0
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 1ms torn 100% unordered 100%

workload:
  - mixed: clients 4 attached to n1 n2 n3 n4 rate 30/s keys uniform 60 only slots 8194..8194 mix counters 2 strings 1 expiries 1 timeout 1s retries 0 until 18.7s
  - sites: clients 6 asks any member rate 30/s keys uniform 10 only slots 8194..8257 shared mix strings 3 hashes 2 counters 2 expiries 3 retries 0 timeout 300ms until 18.7s

timeline:
  - 2s:   rebalance by load strategy off-peak window 00:00-06:00
  - 2s:   cut n1 <-> n4
  - 2.6s: power off n1 restart after 1.4s
  - 4.2s: isolate n2 for 1.3s
  - 4.8s: forget n2 on n3
  - 5.5s: meet n2 via n3

always:
  - the data model explains every answer and the final data

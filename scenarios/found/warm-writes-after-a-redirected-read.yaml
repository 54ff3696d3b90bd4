# orrery warm looks for a key in a slot whose move a replica does not know of.
#
# Source: the hunt, shrunk.
#
# Shows: The restarted source redirects the read, but would hold a write until its replica knows of
# the move. Then that replica takes over.
#
# Must hold: The write goes to the source first, so no key stays behind at the target.

scenario: warm writes after a redirected read
version: 1
source: the hunt, shrunk
shows: a read that is redirected while writes must wait for a replica
holds: orrery warm sends its write to the source, and no key is lost
seed: 871443
run: 7s

cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    process-grace: 3s
    slow-return: 1s
    log-rotate-size: 16KiB
    coordination: raft

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 1ms torn 100%

workload:
  - warmed: clients 2 attached to n1 n2 n3 n4 n5 n6 rate 60/s keys uniform 6 only slots 2..65 mix strings 3 hashes 2 expiries 2 timeout 1s until 10s
  - hot:    clients 2 rate 10/s keys uniform 30 preload 10 only slots 2..2 mix set 1 get 1 del 1 timeout 300ms until 10s

timeline:
  - 0s: cut n1 -> n2 for 4s
  - 2s: migrate slots 2..17 from n1 to n3
  - 2s: cut n1 -> n2 for 3s
  - 2s: warm warmed
  - 4s: kill n1 restart after 0s
  - 5s: cut n4 -> n3 for 0s
  - 5s: isolate n1 for 2s
  - 5s: stop n1 restart after 4s
  - 5s: warm warmed with 5 keys and roll back

always:
  - the data model explains every answer and the final data

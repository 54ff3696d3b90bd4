# Power cuts take unsynced writes again and again, and set the members' clocks back.
#
# Source: a failure of the hunt, with denser faults.
#
# Shows: a member gives stamps that are earlier than those of writes which it has lost.
#
# Must hold: a write that loses against a successor of such a lost write is listed.

scenario: lww power cuts set clocks back
version: 1
source: a failure of the hunt, with denser faults
shows: stamps go back after a power cut
holds: every conflict is listed
seed: 3
run: 26s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {node-timeout: 2s, appendfsync: no, replication: lww, voters: all}

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 2ms torn 50%

workload:
  - all: clients 6 attached to n1..n3 asks nearest member rate 30/s keys uniform 10 shared mix set 4 del 2 get 2 expire 1 hset 2 retries 0 timeout 300ms until 16s

timeline:
  - 2s..12s/2s: clock random 1 wall jump -60s..2s for 3s..12s
  - 3s..14s/1700ms: power off random 2 restart after 0s..2s
  - 4s..14s/3100ms: kill random 1 restart after 1s..5s
  - 5s..14s/4100ms: isolate random 1 for 1s..3s

settle:
  at: 17s

always:
  - every conflict is listed
  - no stamp repeats or goes back
  - the data model explains every answer and the final data

finally:
  - replicas converge

# A node is forgotten between the commit of its JOIN and the news of it, and is met again.
#
# Source: the hunt, shrunk.
#
# Shows: it sends the same JOIN to the same leader.
#
# Must hold: the leader does not take that for a repetition.

scenario: forgotten before it saw its join
version: 1
source: the hunt, shrunk
shows: a FORGET right after a JOIN
holds: the node joins the log again
seed: 2661931
run: 22s

cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: cache
    coordination: raft
    voters: all
    slow-window: 500ms

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 10ms torn 0%

workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 8192..8195 mix get 1 until 10.871s
  - kv:  clients 2 retries 0 rate 15/s keys uniform 10 only slots 8192..8195 timeout 200ms mix counters 2 hashes 1 until 10.871s

timeline:
  - 1s:                      power off n3 n4 tearing restart after 1.259s
  - 1s:                      cut n1 -> n3 n4 for 2.281s
  - 1.403s:                  isolate n2 for 697ms
  - 1.593s:                  forget n4 on n2
  - 2.14s:                   pause n2 for 2.814s
  - 2.3s:                    power off n2 tearing restart after 232ms
  - 2.372s:                  power off shard b tearing at byte seed restart after 93ms
  - 2.66s:                   kill n2 restart after 1.125s
  - 2.876s:                  restart n2
  - 2.892s:                  pause n1 for 977ms
  - 3.166s:                  isolate n3 for 2.723s
  - 3.323s:                  kill n1 restart after 651ms
  - 3.452s:                  kill n2 restart after 817ms
  - 3.47s:                   stop n4 restart after 1.747s
  - 3.618s:                  meet n4 via n1 n2 n3
  - 3.896s:                  power off n3 restart after 1.199s
  - 4.352s:                  meet n4 via n1 n2 n3
  - 4.528s:                  kill n4 restart after 1.827s
  - 4.625s:                  isolate n2 for 1.838s
  - 5.117s:                  power off n1 restart after 734ms
  - 5.148s:                  isolate n1 n3 for 809ms
  - 5.432s:                  kill n3 restart after 1.37s
  - 5.648s:                  kill n2 restart after 1.468s
  - 6.323s:                  meet n4 via n1 n2 n3
  - 6.374s:                  pause n1 for 872ms
  - 6.746s:                  power off n2 tearing at byte seed restart after 426ms
  - 7.04s:                   forget n4 on n1 n3
  - 7.111s:                  meet n4 via n1 n2 n3
  - 7.501s:                  isolate n3 for 1.64s
  - 11371ms..14371ms/1500ms: meet n4 via n1 n2 n3 n4 except n4
  - 11372ms..14372ms/1500ms: failover orphaned replica of shard b force

settle:
  at: 9.871s

eventually:
  - within 11501ms of settle: every slot has exactly one owner

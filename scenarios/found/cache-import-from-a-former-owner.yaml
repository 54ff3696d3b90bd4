# A slot of a cache goes to a third shard while its keys move. An operator then closes it at the
# target.
#
# Source: the hunt, shrunk.
#
# Shows: the new owner knows nothing of the keys that have reached the target.
#
# Must hold: the target drops them.

scenario: cache import from a former owner
version: 1
source: the hunt, shrunk
shows: a half-moved slot of a cache gets another owner
holds: no key stays outside its shard
seed: 985362
run: 69.735s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11 n12 n13 n14 n15
  shards: {a: n1 n2 n3, b: n4 n5 n6, c: n7 n8 n9, d: n10 n11 n12, e: n13 n14 n15}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: cache
    voters: all
    heartbeat: 50ms
    slow-window: 500ms
    slow-return: 1s
    backlog-size: 64KiB
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 10ms torn 100%

workload:
  - mixed:  clients 2 rate 10/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 timeout 1s until 36.233s
  - big:    clients 1 rate 20/s keys uniform 5 only slots 6555..6618 mix set 1 value 100kB until 36.233s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 6555..6618 mix del 1 get 1 until 36.233s

timeline:
  - 3.66s:   rebalance slots 6555..6618 to n1 strategy off-peak window 00:00-06:00 via n7
  - 3.698s:  restart n1
  - 6.516s:  restart shard a
  - 7.203s:  migrate slots 6555..6558 from n1 to n7
  - 7.21s:   isolate n1 with its clients for 2.015s
  - 7.211s:  failover n3
  - 7.621s:  kill n6 restart after 5.883s
  - 9.676s:  partition n1 n2 n3 n6 n7 n8 n11 n14 n15 | n4 n5 n9 n10 n12 n13 for 3.222s
  - 11.368s: admin n7 CLUSTER SETSLOT 6555 STABLE
  - 11.368s: admin n1 CLUSTER SETSLOT 6555 STABLE
  - 13.713s: stop n1 gracefully restart after 1.526s
  - 15.124s: partition n1 n2 n3 n5 n8 n10 n11 n13 | n4 n6 n7 n9 n12 n14 n15 for 1.962s
  - 16s:     rebalance slots 9244..11243 to n4 strategy gradual keys 200/s p99 0s
  - 29.673s: stop n8 gracefully restart after 2.856s
  - 30.217s: rebalance pause for 283ms
  - 32.491s: isolate n7 for 2.732s
  - 37.733s: rebalance change strategy immediate
  - 37.734s: admin n1 n4 n9 n10 n13 CLUSTER SETSLOT 6555 STABLE
  - 37.735s: rebalance resume
  - 40.233s: rebalance change strategy immediate

settle:
  at: 35.233s

finally:
  - no key is outside its shard

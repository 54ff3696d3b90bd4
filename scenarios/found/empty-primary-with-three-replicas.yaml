# A primary restarts without data, and three replicas ask it for the stream in turn.
#
# Source: the hunt, shrunk.
#
# Shows: each replica leaves the shard to the one with the most data, which is not the one that asks
# last.
#
# Must hold: the primary offers its shard to the replica with the most data.

scenario: empty primary with three replicas
version: 1
source: the hunt, shrunk
shows: replicas defer to each other
holds: the fullest replica takes over
seed: 1043543
run: 30s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11 n12
  shards: {a: n1 n2 n3 n4, b: n5 n6 n7 n8, c: n9 n10 n11 n12}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    process-evidence: no
    log-rotate-size: 4KiB

network:
  default: latency lognormal 500us p99 3ms

workload:
  - mixed:  clients 2 rate 30/s keys uniform 60 mix strings 3 hashes 2 counters 2 expiries 3 timeout 1s retries 0 until 13.646s
  - big:    clients 1 rate 20/s keys uniform 5 only slots 10924..10987 mix set 1 value 100kB until 13.646s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 10924..10987 mix del 1 get 1 until 13.646s

timeline:
  - 1s:     kill n9 losing data restart after 1s
  - 1.8s:   rebalance slots 61..160 to n5 strategy gradual keys 10000/s p99 0s retries 2
  - 1.83s:  stop n8 gracefully restart after 1.39s
  - 1.982s: rebalance slots 10924..12924 to n5 strategy off-peak window 00:00-06:00 retries 2
  - 2.422s: kill n10 losing data restart after 1ms
  - 3.742s: stop n12 restart after 1.005s
  - 4.201s: kill n11 restart after 435ms
  - 4.475s: rebalance slots 843..942 to n9 strategy immediate concurrent 16384 retries 2
  - 4.785s: pause n5 for 2.55s
  - 4.8s:   rebalance slots 10924..10987 to n5 strategy immediate via n7
  - 7.078s: stop n6 gracefully restart after 3.105s
  - 7.313s: cut n12 -> n9 for 2.812s
  - 8.117s: cut n7 -> n5 for 1.662s
  - 8.767s: stop n7 gracefully restart after 431ms
  - 9.034s: kill n12 restart after 2.35s
  - 9.143s: rebalance slots 10924..10987 to n9 strategy gradual
  - 9.195s: kill n8 losing data restart after 2.63s

settle:
  at: 12.646s

eventually:
  - within 16500ms of settle: all slots served

# A paused target wakes up after its successor has taken the slot and begun to move it back.
#
# Source: the hunt, shrunk.
#
# Shows: the old primary asks the other shard which keys it has. That shard would take the keys that
# are arriving for ones that were given up.
#
# Must hold: a node answers only the present primary, and no key is lost.

scenario: stale target asks for keys
version: 1
source: the hunt, shrunk
shows: a replaced target asks about its keys
holds: no key is lost
seed: 1011140
run: 11s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8 n9
  shards: {a: n1 n2 n3, b: n4 n5 n6, c: n7 n8 n9}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    process-evidence: no
    min-replicas-to-write: 1
    lww-compare-rate: 0
    log-rotate-size: 64KiB
    voters: all
  witnesses: w2

network:
  default: latency lognormal 2ms p99 30ms loss 2% duplicate 1% reorder 2%

clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm

disk:
  default: sync exp 1ms torn 100%

workload:
  - mixed: clients 2 rate 60/s keys uniform 60 only slots 10924..10987 mix strings 4 large 1 timeout 1s until 14.734s
  - kv:    clients 4 rate 60/s keys uniform 100 only slots 10924..10987 mix set 2 get 3 del 2 timeout 300ms until 14.734s

timeline:
  - 900ms:  cut outbound of n1 for 420ms
  - 1s:     cut n1 -> n2 for 2.684s
  - 1.069s: rebalance slots 10924..10927 to n1 strategy immediate concurrent 20
  - 1.788s: migrate slots 10924..10927 from n7 to n1
  - 3.682s: pause n1 for 2.764s
  - 5.503s: migrate slots 10924..10939 from n1 to n7
  - 5.533s: pause n7 for 1.193s
  - 6.974s: isolate n2 for 1.098s
  - 7.26s:  isolate n7 for 280ms
  - 7.313s: isolate n1 for 256ms
  - 7.511s: migrate slots 10924..10939 from n7 to n1
  - 8.013s: pause n8 for 1.874s

always:
  - the data model explains every answer and the final data

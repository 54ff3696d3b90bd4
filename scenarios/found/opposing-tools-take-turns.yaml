# Several tools move the same slots in both directions, with faults.
#
# Source: orrery hunt.
#
# Shows: one simulated tool repeated an outdated step, and its lock kept the other from finishing.
#
# Must hold: all moves end.

scenario: opposing tools take turns
version: 1
source: orrery hunt
shows: a tool finishes the open move first
holds: moves end
seed: 2573612
run: 40s
cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    replica-validity: 1s
    voters: all
network:
  default: latency lognormal 1ms p99 8ms
disk:
  default: sync exp 1ms
workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 8192..8195 mix get 1
  - kv:  clients 2 retries 0 rate 15/s keys uniform 10 only slots 8192..8192 timeout 200ms mix hset 3 hget 2 hdel 1
timeline:
  - 1.005s:                  pause shard b for 2.36040066s
  - 1.005s:                  kill n3 restart after 338ms
  - 1.347s:                  admin n3 CLUSTER DELSLOTS 8194
  - 1.94s:                   migrate slots 8192..8195 from n1 to n3
  - 1.94s:                   migrate slots 8192..8195 from n3 to n1
  - 2.17s:                   cut outbound of shard b for 430ms
  - 2.359s:                  migrate slots 8192..8195 from n1 to n3
  - 2.36s:                   stop n3 gracefully restart after 565ms
  - 2.36s:                   admin n3 CLUSTER ADDSLOTS 8194
  - 2.5s:                    cut outbound of n3 for 320ms
  - 2.53s:                   migrate slots 8192..8195 from n3 to n1
  - 2.9s:                    isolate n1 for 312.834144ms
  - 2.986126924s:            isolate n3 for 123.76873ms
  - 3.232s:                  migrate slots 8192..8195 from n3 to n1 for 688ms
  - 3.593s:                  kill n1 restart after 463ms
  - 3.65s:                   migrate slots 8192..8195 from n3 to n1
  - 4.253s:                  isolate n3 for 624ms
  - 4.541s:                  kill n1 restart after 1.539s
  - 5.088s:                  kill n3 restart after 1.113s
  - 6.028s:                  migrate slots 8192..8195 from n1 to n3
  - 6.04s:                   stop n2 gracefully restart after 1.438s
  - 6.13s:                   cut inbound of n3 for 613ms
  - 6.307s:                  failover n1 force
  - 6.942s:                  cut inbound of n2
  - 6.963s:                  stop n1 gracefully
  - 14743ms..17743ms/1500ms: admin primaries CLUSTER SETSLOT 8192 STABLE
  - 14744ms..17744ms/1500ms: admin primaries CLUSTER ADDSLOTS 8194
  - 14745ms..17745ms/1500ms: migrate slots 8192..8195 from n1 to n3
  - 14746ms..17746ms/1500ms: migrate slots 8192..8195 from n3 to n1
settle:
  at: 13.243s
eventually:
  - within 26503ms of settle: moves of slots are done

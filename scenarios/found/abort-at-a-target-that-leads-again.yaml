# A target takes keys and is deposed. An operator closes the slot, and the first target is elected again.
#
# Source: the hunt, shrunk.
#
# Shows: the source calls the transfer off only then, and later deletes one of the keys.
#
# Must hold: the target looks for the hidden copies before it confirms, so the key stays deleted.

scenario: abort at a target that leads again
version: 1
source: the hunt, shrunk
shows: an abort that reaches a target in its second term
holds: no deleted key returns
seed: 2502148
run: 30s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    coordination: raft
    replica-validity: 1s
    lww-compare-every: 0s
    voters: all
    n8: {coordination: epoch-vote}
  spares: n7 n8

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 2ms torn 0%

workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 8192..8195 mix get 1 until 29.649s
  - kv:  clients 2 retries 0 rate 15/s keys uniform 10 only slots 8192..8195 timeout 200ms mix strings 1 renames 1 transactions 1 until 29.649s

timeline:
  - 0s:      slow shard b cpu x50 disk x2 for 1.814s
  - 4.82s:   isolate n3 for 1.18s
  - 5s:      crash n4 at note restart after 2.411s
  - 6.344s:  kill n4 restart after 521ms
  - 6.622s:  drop any -> n3 control 100% for 464ms
  - 6.909s:  cut outbound of n6 for 1.044s
  - 7.368s:  stop n5 gracefully restart after 155ms
  - 7.996s:  stop n4 gracefully restart after 1.557s
  - 8.9s:    admin n1 CLUSTER SETSLOT 8194 NODE n1
  - 10.052s: failover n4
  - 10.871s: kill n6 restart after 3.455300873s
  - 12.89s:  kill n5 restart after 209ms
  - 13.892s: cut inbound of n6 for 1.452s
  - 15.432s: migrate slots 8192..8195 from n4 to n1
  - 15.485s: migrate slots 8192..8195 from n1 to n4
  - 15.559s: flap n1 -> n6 down 300ms
  - 16.207s: migrate slots 8192..8195 from n4 to n1
  - 17.167s: migrate slots 8192..8195 from n4 to n1
  - 18.192s: failover n2
  - 18.316s: kill n2 restart after 1.415s
  - 18.428s: rebind n5 to a new address
  - 18.433s: isolate n2 for 1.307s
  - 18.434s: migrate slots 8192..8195 from n1 to n4
  - 18.849s: stop n4 gracefully restart after 469ms
  - 18.871s: partition n1 n2 n6 | n3 n4 n5 for 274ms
  - 19.013s: failover n3
  - 20.146s: migrate slots 8192..8195 from n4 to n1
  - 20.412s: migrate slots 8192..8195 from n1 to n4
  - 20.421s: pause n6 for 2.926629782s
  - 20.424s: pause n5 for 731ms
  - 21.821s: admin n4 CLUSTER SETSLOT 8192 STABLE
  - 21.92s:  admin n4 CLUSTER SETSLOT 8192 STABLE
  - 21.92s:  admin n1 CLUSTER SETSLOT 8192 STABLE
  - 22.647s: migrate slots 8192..8195 from n4 to n1
  - 24.697s: cut inbound of shard b for 1.186s
  - 24.699s: isolate n4 for 425ms
  - 25.88s:  isolate n1 for 2.664428206s
  - 25.885s: admin n4 CLUSTER SETSLOT 8192 STABLE

settle:
  at: 28.649s

always:
  - the data model explains every answer and the final data

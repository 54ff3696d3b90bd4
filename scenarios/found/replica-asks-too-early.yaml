# A replica that lags lacks a key of an open slot, and sends a reader to the target.
#
# Source: the hunt, shrunk.
#
# Shows: the model of the data took the target's miss for a lost key.
#
# Must hold: it counts as an old answer of a replica.

scenario: replica asks too early
version: 1
source: the hunt, shrunk
shows: a false alarm of the model
holds: the model explains all data
seed: 809408
run: 18s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8
  shards: {a: n1 n2 n3 n4, b: n5 n6 n7 n8}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    slow-return: 1s
    replica-validity: 10s
    read-level: majority
    coordination: raft

workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 2..65 mix get 1 value 2kB until 31.3s
  - kv:  clients 2 attached to n1 n2 n3 n4 n5 n6 n7 n8 rate 60/s keys zipf 100 0.99 only slots 2..65 mix set 4 get 5 expire 1 timeout 300ms read replicas until 31.3s

timeline:
  - 0s:    partition n1 n3 n5 n7 n8 | n2 n4 n6 for 1.5s
  - 1.4s:  migrate slots 2..65 from n1 to n5
  - 1.5s:  isolate n1 for 3.5s
  - 5s:    restart n5
  - 6.4s:  migrate slots 2..5 from n5 to n1
  - 10s:   isolate n6 with its clients for 0s
  - 8.7s:  stop shard b gracefully restart after 2.7s
  - 10s:   migrate slots 2..65 from n1 to n5
  - 10s:   migrate slots 2..17 from n5 to n1
  - 10s:   kill shard b restart after 0s
  - 9s:    partition n1 n2 n3 n5 | n4 n6 n7 n8 for 2.3s
  - 9s:    partition n2 n6 n7 n8 | n3 n4 n5 for 1s
  - 14.9s: cut outbound of n1 for 2.3s
  - 15.3s: migrate slots 2..5 from n1 to n5
  - 15.8s: stop n1 gracefully restart after 1.1s
  - 16.9s: power off n3 restart after 1.8s

always:
  - the data model explains every answer and the final data

# The target of an abandoned move returns, and serves an old ASK for a new key.
scenario: model abandoned target returns
version: 1
seed: 1052794
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    coordination: raft
    slow-window: 500ms
    maxmemory-policy: volatile-lru
workload:
  - filler: clients 1 rate 10/s keys uniform 60 only slots 10924..10927 value 8kB ttl 1h
timeline:
  - 0s:    migrate slots 10924..10987 from n5 to n1
  - 1.79s: migrate slots 10924..10924 from n1 to n5 for 10ms
  - 5s:    pause n5 for 0s
  - 7.84s: pause n5 for 11.96s
  - 10s:   pause n4
  - 19s:   admin n1 CLUSTER SETSLOT 10924 STABLE
always:
  - the data model explains every answer and the final data

# A wiped node dies before it has stored the incarnation that it got from its peers.
scenario: incarnation after a wipe
version: 1
seed: 1012120
run: 6s
cluster:
  nodes: n1 n2 n5
  shards: {a: n1 n2, b: n5}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    process-evidence: no
    read-level: all
    lww-clock-ahead: 5s
    maxmemory-policy: allkeys-lfu
disk:
  default: sync exp 10ms
timeline:
  - 1.8s:   power off shard b restart after 1.2s
  - 5s:     kill n5 losing disk restart after 427ms
  - 5.432s: power off n5 restart after 4ms
always:
  - epochs never go down

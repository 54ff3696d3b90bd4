# A key moves to a shard whose only copy is then wiped, and another key of its transaction follows.
# The shard reports its loss. The data model took the two keys for a torn transaction.
scenario: wiped target has one key of a transaction
version: 1
seed: 5126
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    coordination: epoch-vote
    voters: all
    process-grace: 1s
    lww-compare-every: 3s
clocks:
  default: skew uniform -50ms 50ms
workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 5463..5463 mix strings 1 renames 1 transactions 1
timeline:
  - 5s:  stop n3 restart after 0s
  - 7s:  isolate n3 for 3s
  - 7s:  migrate slots 5463..5466 from n3 to n1 for 3s
  - 8s:  partition n1 | n2 for 2s
  - 8s:  tear n1 next log write at byte seed restart after 3s
  - 12s: partition n1 n3 | n2 for 3s
  - 12s: migrate slots 5463..5463 from n3 to n1
  - 15s: kill n2 losing data restart after 0s
always:
  - the data model explains every answer and the final data

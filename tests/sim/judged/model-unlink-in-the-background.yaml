# A large UNLINK wins over no concurrent write.
scenario: model-unlink-in-the-background
version: 1
seed: 6002330
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    voters: all
    lww-clock-ahead: 100ms
    lww-compare-rate: 0
    piece-size: 64B
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
workload:
  - old:    clients 1 rate 2/s keys unique preload 100 mix get 1
  - sites:  clients 6 pinned to n1..n3 rate 30/s keys uniform 4 shared mix hashes 2 expiries 1 retries 0 timeout 300ms
  - warmed: clients 2 rate 30/s keys uniform 6 mix strings 1 hashes 1 renames 1 transactions 1
timeline:
  - 2.884s: failover n2 force
  - 3.6s:   isolate n2 for 1.46s
  - 5.35s:  isolate n1 with its clients for 1.65s
always:
  - the data model explains every answer and the final data

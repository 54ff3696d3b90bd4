# A member is away for one peer only, and its older write arrives after the delete was dropped.
scenario: lww away for one peer
version: 1
seed: 1034534
run: 30s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    coordination: raft
    process-grace: 1s
    slow-window: 2s
    slow-return: 3s
    lww-absent-max: 4s
    voters: all
network:
  default: latency lognormal 500us p99 3ms
clocks:
  default: skew uniform -50ms 50ms
disk:
  default: sync exp 10ms
workload:
  - all: clients 6 attached to n1..n3 asks nearest member rate 60/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 6s
timeline:
  - 0s:    admin n3 CONFIG SET appendfsync everysec
  - 1s:    kill n1 restart after 680ms
  - 1.68s: isolate n3
  - 2.1s:  kill n2 restart after 2.09s
settle:
  at: 4.99s
finally:
  - every lost write is in the ledger

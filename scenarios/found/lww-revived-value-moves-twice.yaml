# An absent lww member revives a value whose delete the others have dropped. Its slot then moves
# away and back.
#
# Source: orrery hunt.
#
# Shows: the judge took the value that the second move wrote for a new one.
#
# Must hold: the judge accepts the revival that docs/lww.md describes.

scenario: lww revived value moves twice
version: 1
source: orrery hunt
shows: a revived value keeps its excuse over two moves
holds: every lost write is in the ledger
seed: 1631868
run: 60s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    voters: all
    reads-when-down: yes
    slow-return: 3s
    replica-validity: 2s
    failover: no
    backlog-size: 16KiB
    lww-absent-max: 4s
    coordination: raft

workload:
  - all: clients 6 asks any member rate 60/s keys uniform 40 only slots 0..63 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 timeout 300ms until 23.3s

timeline:
  - 0s:    hold n1 -> n2 for 10s
  - 3.9s:  rebalance slots 0..63 to n3 strategy gradual retries 2 via n2
  - 10s:   kill n1 restart after 3s
  - 11.4s: isolate n2 for 3.6s
  - 20s:   rebalance slots 0..63 to n1 strategy gradual keys 200/s p99 0s

settle:
  at: 20s

finally:
  - every lost write is in the ledger unless incomplete

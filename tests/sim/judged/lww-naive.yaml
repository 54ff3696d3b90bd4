# plant wall-clock-only ledger-silent deletes-go-early
# Stamps of clocks that differ, conflicts settled in silence, and deletes that go too soon.
scenario: naive lww
version: 1
run: 14s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  voters: all
  settings: {replication: lww, node-timeout: 2s, backlog-size: 2kB}
clocks:
  n1: skew 200ms
workload:
  - kv: clients 3  pinned to n1..n3  rate 100/s  keys uniform 10  shared  until 2s
  - deleter: clients 1  pinned to n2  rate 100/s  keys uniform 50  preload 50  mix del 1  from 5s  until 7s
timeline:
  - 1s: cut n1 <-> n2 n3  for 9s
always:
  - no stamp repeats or goes back                   # fails
  - every conflict is listed                        # fails
  - no deleted key returns                          # fails
finally:
  - the last write wins                             # fails
  - every lost write is in the ledger               # fails

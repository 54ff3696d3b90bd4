# A cluster has changed to `raft`, and the founder of its log restarts while it imports slots. No FORGET-LOST has
# undone that move, so its copies are no loss.
#
# Source: a review of the code.
#
# Shows: only FORGET-LOST makes a target list its copies.
#
# Must hold: the ledger stays empty.

scenario: founder restarts during an import
version: 1
source: a review of the code
shows: only FORGET-LOST makes a target list its copies
holds: the ledger stays empty
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  shards: {a: n2, b: n1, c: n3}
  settings: {node-timeout: 1s, appendfsync: always}
network:
  n1 <-> n2: latency 1ms bandwidth 4Mbit
workload:
  - fill: clients 2 rate 200/s keys unique only slots 0..9 mix set 1 value 4KiB until 1s
timeline:
  - 2s: restart n1 n2 n3 with coordination=raft
  - 10s: rebalance slots 0..9 to n1 strategy immediate
  - 11s: kill n1 restart after 300ms
finally:
  - ledger lists exactly 0 writes
  - no acknowledged write is lost

# A primary loses its data, and an operator resets its only complete replica.
#
# Source: a directed trial.
#
# Shows: a lagging replica takes over, and all ledgers are empty and call themselves complete.
#
# Must hold: the ledger of the former primary says that it is incomplete.

scenario: wiped primary reports a lagging successor
version: 1
source: a directed trial
shows: a lagging replica takes over, and all ledgers are empty and call themselves complete
holds: the ledger of the former primary says that it is incomplete
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings:
    coordination: raft
    node-timeout: 1s
    n2: {failover: no}  # It would be elected while RESET waits.
timeline:
  - 1s: expect n1 answers SET {b}first 1
  - 3s: kill n3
  - 5s: expect n1 answers SET {b}old 1
  - 20s: kill n1 losing data
  - 20.1s: admin n2 CLUSTER RESET
  - 24s: start n1 n3
  - 38s: expect n1 answers INFO -> *ledger_incomplete_from:1*
finally:
  - all slots served

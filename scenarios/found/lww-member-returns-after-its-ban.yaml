# A member of lww is forgotten behind a cut, and returns when the ban is over.
#
# Source: the hunt, shrunk.
#
# Shows: its slots have moved meanwhile. The others no longer remember the member, so none of them
# tells it that it was forgotten.
#
# Must hold: the member learns that from the Raft log, and lists its writes in its loss ledger.

scenario: lww member returns after its ban
version: 1
source: the hunt, shrunk
shows: a forgotten member returns after its ban
holds: its lost writes are in the ledger
seed: 1..10
run: 14s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 1s
    replication: lww
    coordination: raft
    forget: 2s

workload:
  - log: clients 2 attached to n2 asks nearest member rate 50/s keys unique only slots 0..99 mix set 1 until 9s

timeline:
  - 1s: isolate n2 with its clients for 7s
  - 3s: forget n2 on n1
  - 4s: rebalance slots 0..99 to n3 strategy immediate
  - 6s: kill n2 restart after 100ms

always:
  - the data model explains every answer and the final data

finally:
  - acknowledged writes lost > 100
  - every lost write is in the ledger

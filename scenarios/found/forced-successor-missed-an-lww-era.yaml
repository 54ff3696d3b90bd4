# A replica is forgotten. Its primary changes to lww, takes writes, and changes back. The replica is
# admitted again, and is forced to take over before it has copied.
#
# Source: a search with random faults.
#
# Shows: the ledger said that it was incomplete, and lacked the writes and deletes of the time under lww.
#
# Must hold: the old primary lists them.

scenario: forced successor missed an lww era
version: 1
source: a search with random faults
shows: the ledger lacked the writes and deletes of a time under lww that a forced successor had missed
holds: the old primary lists them
seed: 1..20
run: 10s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1
  settings: {node-timeout: 500ms, appendfsync: always, replica-validity: 10s, voters: all}

workload:
  - w: clients 1 rate 40/s keys unique preload 200 mix del 1 set 1 get 1 until 4.9s

timeline:
  - 0s: forget n2 on w1
  - 1.4s: restart n1 with replication=lww
  - 2.5s: restart n1 with replication=async
  - 3.9s: drop n1 -> n2 data 100% for 2s
  - 4s: meet n2 via w1
  - 5s: failover n2 force

always:
  - no deleted key returns
  - every lost write is in the ledger

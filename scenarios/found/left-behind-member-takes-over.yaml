# A member of lww is forgotten, and its shard changes to async. The member is admitted again while the
# primary is down, and takes over by `unsafe-promotion`.
#
# Source: a search with random faults.
#
# Shows: the model had not followed the writes of that member, and reported their values as never written.
# The ledger of the old primary lacked its writes under lww.
#
# Must hold: the model raises no false alarm for these keys, and the old primary lists its writes.

scenario: left behind member takes over
version: 1
source: a search with random faults
shows: the model reported the writes of a member that had missed the change to async as never written
holds: the model raises no false alarm for these keys, and the old primary lists its writes
seed: 1..20
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    unsafe-promotion: yes
    replica-validity: 60s
    coordination: raft

workload:
  - log: clients 1 rate 40/s keys unique until 6s

timeline:
  - 0s: forget n3 on n2
  - 1.5s: restart n2 with replication=async active-replica=no
  - 2s: power off n2 restart after 1.6s
  - 2s: meet n3 via n1

always:
  - the data model explains every answer and the final data

finally:
  - every lost write is in the ledger

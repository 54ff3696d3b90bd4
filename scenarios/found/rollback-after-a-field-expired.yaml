# A client adds a field to a warmed hash, and the field expires.
#
# Source: the hunt, shrunk.
#
# Shows: the hash is again what was loaded, so the rollback deletes it. The data model counted the
# expired field as a client's data.
#
# Must hold: the model accepts that delete.

scenario: rollback after a field expired
version: 1
source: the hunt, shrunk
shows: a rollback deletes a hash whose added field has expired
holds: the data model accepts it
seed: 840356
run: 4s

cluster:
  nodes: n1
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    process-evidence: no
    lww-compare-rate: 0
    coordination: raft

workload:
  - warmed: clients 4 rate 60/s keys uniform 20 mix strings 3 hashes 2 expiries 2 timeout 300ms value 2kB until 6.2s

timeline:
  - 1.4s: warm warmed at 100/s and roll back
  - 2s:   kill n1 restart after 1s

always:
  - the data model explains every answer and the final data

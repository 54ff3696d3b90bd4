# One node forgets a primary behind a cut, and that primary then begins lww.
#
# Source: the hunt, shrunk.
#
# Shows: the primary is met again, with the writes of that time.
#
# Must hold: the judge counts these writes.

scenario: forgotten primary begins lww
version: 1
source: the hunt, shrunk
shows: a forgotten primary that changes to lww
holds: the model explains the data
seed: 2491194
run: 7s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    process-evidence: no
    slow-return: 3s
    replica-validity: 1s
    read-level: majority

workload:
  - kv: clients 2 retries 0 rate 15/s keys uniform 4 only slots 2..5 timeout 200ms mix counters 2 hashes 1 until 9.64s

timeline:
  - 0s:    kill n1 restart after 3s
  - 1.19s: admin n1 n2 n3 CONFIG SET active-replica yes
  - 3s:    kill n2 restart after 1.73s
  - 3.21s: admin n1 CONFIG SET active-replica yes
  - 3.5s:  isolate n3 for 1.5s
  - 3.7s:  forget n2 on n3
  - 4s:    hold any -> n3 for 1.74s
  - 5.39s: isolate n1 n2 with its clients for 1.34s
  - 5.65s: meet n2 via n1 n3
  - 6.74s: meet n2 via n1 n3

always:
  - the data model explains every answer and the final data

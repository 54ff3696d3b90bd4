# A wiped primary serves async after its lww mate was forgotten. The mate returns for a moment, and
# their data merge.
#
# Source: a failure of the hunt.
#
# Shows: a merge may happen between two commands of clients.
#
# Must hold: the model notices the merge.

scenario: readmitted lww member meets a wiped primary
version: 1
source: a failure of the hunt
shows: a merge may happen between two commands of clients
holds: the model notices the merge
seed: 5115687
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    coordination: raft
    require-full-coverage: yes
    backlog-size: 16KiB
  slots: {a: 0..5460, b: 5461..10922 10923..10924 10989..16383, c: 10925..10988}
workload:
  - carts: clients 1 think 200ms keys uniform 10 mix set 1 get 2
timeline:
  - 5s:    isolate n3 for 5s
  - 9s:    forget n3 on n4
  - 9.4s:  kill n2 losing data restart after 4.6s
  - 10s:   tear shard b next state write at byte 99999999 restart after 3s
  - 14.8s: restart n2 with replication=async active-replica=no
  - 17.6s: meet n3 via n2
  - 17.8s: forget n3 on n4
always:
  - the data model explains every answer and the final data

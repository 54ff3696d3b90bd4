# BGSAVE begins just before a failed write is reported, and its snapshot ends the failure. The lww member began one
# more log all the same, and acknowledged a write that recovery ignored.
#
# Source: a review of the code.
#
# Shows: a node begins no second log after a failure.
#
# Must hold: the write survives the kill.

scenario: snapshot ends a failure of the log
version: 1
source: a review of the code
shows: a node begins no second log after a failure
holds: the write survives the kill
seed: 1
run: 9s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, appendfsync: always}
disk: {n2: sync 3ms}
workload:
  - fill: clients 1 rate 1/s keys uniform 40000 preload 40000 mix get 1 until 1s
timeline:
  - 2s: cut n1 <-> n2 for 4s
  - 3s: disk full n2 for 1ms
  - 3.0005s: admin n2 SET x 1
  - 3.002s: admin n2 BGSAVE
  - 3.1s: expect n2 answers INFO persistence -> *rdb_bgsave_in_progress:0*aof_last_write_status:ok*
  - 3.19s: expect n2 answers SET b new
  - 3.205s: kill n2 restart after 100ms
  - 8s: expect n1 n2 answer GET b -> new

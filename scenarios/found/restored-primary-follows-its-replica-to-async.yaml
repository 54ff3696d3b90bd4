# A member is backed up under lww. Its shard changes to async, and it becomes the primary. It is
# then restored.
#
# Source: a failure of the hunt.
#
# Shows: old data must not get the offset at which their node was elected.
#
# Must hold: the replica keeps its newer data.

scenario: restored primary follows its replica to async
version: 1
source: a failure of the hunt
shows: old data must not get the offset at which their node was elected
holds: the replica keeps its newer data
seed: 11376
run: 20s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    voters: all
    replica-validity: 1s
network:
  default: latency lognormal 2ms p99 30ms
workload:
  - old: clients 1 rate 1/s keys unique
  - kv:  clients 2 rate 15/s keys uniform 4 mix strings 2 counters 1 hashes 1 expiries 2
timeline:
  - 4s:     kill n2 taking a backup
  - 5s:     restart n1 n2 with replication=async active-replica=no
  - 9.22s:  failover n2
  - 11.18s: kill n2 secretly restoring the backup restart after 0s
always:
  - the data model explains every answer and the final data

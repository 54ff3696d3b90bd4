# Slots move to a shard of lww, and a member is then restored from an earlier backup.
#
# Source: a directed search.
#
# Shows: the log tells a member of new slots before it has their keys.
#
# Must hold: it serves only when it has caught up.

scenario: restored lww member lacks moved keys
version: 1
source: a directed search
shows: the log tells a member of new slots before it has their keys
holds: it serves only when it has caught up
seed: 3325
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings:
    node-timeout: 500ms
    active-replica: yes
    coordination: raft
    appendfsync: always
    replica-validity: 2s
workload:
  - kv: clients 2 rate 15/s keys uniform 8 only slots 6000..6003 mix counters 2 hashes 1
timeline:
  - 1.6s: kill n1 taking a backup restart after 0s
  - 2s:   rebalance slots 6000..6003 to n1 strategy immediate
  - 3.5s: kill n1 secretly restoring the backup restart after 0s
always:
  - the data model explains every answer and the final data

# A replica is backed up during the change to async, becomes the primary, and is restored.
#
# Source: a directed search.
#
# Shows: a promise to take no writes may be from a backup.
#
# Must hold: the other member keeps its newer data.

scenario: restored primary was quiet in its backup
version: 1
source: a directed search
shows: a promise to take no writes may be from a backup
holds: the other member keeps its newer data
seed: 6769
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    active-replica: yes
    coordination: epoch-vote
    appendfsync: always
    replica-validity: 2s
network:
  default: latency exp 5ms
workload:
  - kv: clients 2 rate 15/s keys uniform 8 mix counters 2 hashes 1 until 6s
timeline:
  - 1.96s:  admin any CONFIG SET active-replica no
  - 1.974s: kill n2 taking a backup restart after 0s
  - 2.5s:   failover n2
  - 7s:     kill n2 secretly restoring the backup restart after 0s
always:
  - the data model explains every answer and the final data

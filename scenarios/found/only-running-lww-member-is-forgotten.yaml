# An lww member is cut off while the others are down, and is then forgotten.
#
# Source: the hunt.
#
# Shows: a member that is down has not received its writes.
#
# Must hold: the model expects these writes only in its ledger.

scenario: only running lww member is forgotten
version: 1
source: the hunt
shows: a member that is down has not received its writes
holds: the model expects these writes only in its ledger
seed: 3
run: 20s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    slow-window: 2s
    slow-return: 1s
    replica-validity: 2s
    rank-delay: 100ms
    lww-absent-max: 4s
    coordination: raft
workload:
  - all: clients 6 pinned to n1..n3 rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 timeout 300ms
timeline:
  - 0s:    isolate n2 with its clients for 5s
  - 2.97s: tear shard a next state write at byte 99999999 restart after 2.03s
  - 4s:    forget n2 on n3
  - 4.3s:  restart n1 n3 with replication=async active-replica=no
  - 4.4s:  power off n1 restart after 10.21s
always:
  - the data model explains every answer and the final data

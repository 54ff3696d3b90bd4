# An operator forces a member of lww to take over. The shard changes to async before it does so, and
# the member lacks the last write of the primary.
#
# Source: orrery hunt.
#
# Shows: the model of the data had dropped the command, and the old primary called its ledger
# complete.
#
# Must hold: the model allows the loss.

scenario: forced before the change to async
version: 1
source: orrery hunt
shows: a false alarm of the model
holds: the model explains all data
seed: 2930787
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1..n3, b: n4}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    voters: all
    process-evidence: no
    full-syncs-max: 1
    lww-clock-ahead: 5s
    coordination: raft
workload:
  - all: clients 3 asks any member rate 30/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2
timeline:
  - 17.1s:  restart n1..n3
  - 20s:    failover n3 force
  - 20.2s:  stop n3
  - 20.3s:  restart n1..n3 with replication=async
  - 20.31s: failover n2 force
always:
  - the data model explains every answer and the final data

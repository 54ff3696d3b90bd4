# An operator frees a slot of an lww shard. Both shards then add it at the same moment.
#
# Source: orrery hunt --reassign.
#
# Shows: the model expects the keys of the last owner although its claim loses.
#
# Must hold: the model explains the final data.

scenario: two lww shards add a freed slot
version: 1
source: orrery hunt --reassign
shows: the model expects the keys of the last owner although its claim loses
holds: the model explains the final data
seed: 1780711
run: 10s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    hash-slot-by: field
    slow-return: 3s
disk:
  default: sync exp 10ms
workload:
  - sites: clients 1 rate 10/s keys uniform 10 mix strings 1 renames 1 transactions 1
timeline:
  - 5s:   admin n2 CLUSTER DELSLOTS 15495
  - 8.6s: admin n1 n2 CLUSTER ADDSLOTS 15495
always:
  - the data model explains every answer and the final data

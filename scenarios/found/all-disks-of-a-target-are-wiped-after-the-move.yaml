# A shard gets a slot, and then loses all its disks. It serves before it has heard of that slot.
#
# Source: random scenarios.
#
# Shows: the model took the loss of the moved keys for a failure.
#
# Must hold: the loss counts as that of the wiped shard.

scenario: all disks of a target are wiped after the move
version: 1
source: random scenarios
shows: the model took the loss of the moved keys for a failure
holds: the loss counts as that of the wiped shard
seed: 1556658
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
    lww-clock-ahead: 5s
  slots: {a: 0..4095, b: 4096..8191, c: 8192..12287 12288..16383}
  seeds: n4
workload:
  - kv: clients 2 rate 15/s keys uniform 10 only slots 8194..8194 mix strings 1 renames 1 transactions 1
timeline:
  - 2s:   migrate slots 8194..8194 from n3 to n4
  - 3.5s: kill shard d losing disk restart after 0s
always:
  - the data model explains every answer and the final data

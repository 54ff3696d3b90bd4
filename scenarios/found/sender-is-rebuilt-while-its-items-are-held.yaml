# Two lww members rebuild each other. One held items that their sender then dropped, and so a deleted key came back.
#
# Source: the hunt, shrunk.
#
# Shows: a repair holds the items of a large slot until that slot has arrived.
#
# Must hold: they are not merged after their sender has been rebuilt.

scenario: sender is rebuilt while its items are held
version: 1
source: the hunt, shrunk
shows: a repair holds the items of a large slot until that slot has arrived
holds: they are not merged after their sender has been rebuilt
seed: 2
run: 30s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    coordination: raft
    process-evidence: no
    lww-absent-max: 1s
workload:
  - sites: clients 6 attached to n1 n2 asks nearest member rate 10/s keys uniform 10 shared mix strings 4 large 1 timeout 300ms
timeline:
  - 14s: isolate n2 for 6.3s
always:
  - the data model explains every answer and the final data

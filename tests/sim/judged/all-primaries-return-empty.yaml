# All primaries return with empty disks, and serve before a replica reaches them.
#
# Shows: The new primaries form a majority from their configuration. They soon have a longer history
# than the replicas, which hold the few old keys.
#
# Must hold: The old data wins. Only the writes since the return are lost, and the ledger lists them.

scenario: all primaries return empty
version: 1
shows: an empty primary outgrows the data of its replica
holds: the replica takes over, and keeps the old data
run: 30s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 2s}

workload:
  - old: clients 1  rate 10/s  keys unique  mix set 1  timeout 500ms  until 2s
  - new: clients 4  rate 100/s  keys unique  mix set 1  timeout 100ms  from 4s  until 8s

timeline:
  - 3.9s: partition n1 n2 n3 | n4 n5 n6  for 1.2s
  - 4s:   kill n1 n2 n3 losing disk  restart after 100ms

finally:
  - every slot has exactly one owner
  - acknowledged writes lost of old = 0
  - every lost write is in the ledger

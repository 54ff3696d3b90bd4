# A new primary receives slots while its predecessor is cut off, and then loses its disk.
#
# Source: orrery hunt.
#
# Shows: The move does not wait for the replaced n1. n2 is wiped before n1 has caught up, and had
# the only copy.
#
# Must hold: The model explains the loss of the moved keys by the lost disk.

scenario: successor is wiped after a move
version: 1
source: orrery hunt
shows: moved keys whose only copy is wiped
holds: the model explains their loss
seed: 2
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    max-voters: 2
    require-full-coverage: yes
    backlog-size: 16KiB

workload:
  - old:   clients 1 rate 2/s keys uniform 100 preload 100 mix get 1
  - mixed: clients 2 rate 60/s keys uniform 20 only slots 10925..10988 mix strings 2 renames 1 transactions 2

timeline:
  - 4.8s: migrate slots 10925..10940 from n4 to n1
  - 5s:   isolate n1 for 2s
  - 7.2s: kill n2 losing data restart after 1.1s

always:
  - the data model explains every answer and the final data

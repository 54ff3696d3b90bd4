# The target of an open slot loses its data while its replica is dead.
#
# Source: orrery hunt.
#
# Shows: the moved keys had one copy, and the model expected them although that was wiped.
#
# Must hold: the model takes the keys of an open slot for lost with their only copy.

scenario: only copy of moved keys is wiped
version: 1
source: orrery hunt
shows: a false alarm of the data model
holds: the model explains the loss
seed: 1
run: 10s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    process-grace: 1s
    slow-return: 3s
    backlog-size: 64KiB
    voters: all

workload:
  - fading: clients 1 rate 4/s keys unique preload 20 only slots 2..5 mix del 1 get 1

timeline:
  - 1s:    kill n2 restart after 1.2s
  - 1.01s: migrate slots 2..5 from n1 to n2
  - 1.64s: isolate n3
  - 2s:    kill n4 losing data restart after 200ms

always:
  - the data model explains every answer and the final data

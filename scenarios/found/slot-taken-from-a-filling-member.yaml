# A wiped primary opens a slot for a move, and then learns that its shard runs lww.
#
# Source: the hunt, shrunk.
#
# Shows: the target asks for the slot before the primary has got the keys from the other member.
#
# Must hold: a member of lww gives no slot to a move of single keys.

scenario: slot taken from a filling member
version: 1
source: the hunt, shrunk
shows: a move meets a member that has no keys yet
holds: the slot stays
seed: 1038321
run: 70s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    slow-threshold: 0ms
    slow-return: 3s
    lww-compare-rate: 256KiB
    voters: all
    coordination: raft

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 10ms torn 100%

workload:
  - big:    clients 1 rate 20/s keys uniform 5 only slots 2..65 mix set 1 value 100kB until 38s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 2..65 mix del 1 get 1 until 38s

timeline:
  - 10s: restart n1 n3 n2 n4 with replication=lww
  - 11s: migrate slots 2..5 from n1 to n2
  - 25s: isolate n2 for 5s
  - 25s: restart n1 n3 n2 n4 with replication=async
  - 28s: kill n1 losing data restart after 0s
  - 28s: partition n1 n3 n2 | n4 for 2s
  - 28s: kill n3 restart after 12s

always:
  - the data model explains every answer and the final data

# During the switch to raft, a tool begins a move from a node that has lost its disk.
#
# Source: a variation of a run of the hunt.
#
# Shows: that node serves only in a log, so the move cannot end before the switch.
#
# Must hold: the log is founded although a slot is open, and the move then ends.

scenario: move from a node without a log
version: 1
source: a variation of a run of the hunt
shows: a move meets the switch to raft
holds: the log is founded, and the move ends
seed: 1..4
run: 14s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s}

workload:
  - kv: clients 1 rate 10/s keys uniform 30 preload 30 only slots 0..3 mix get 1 until 1s

timeline:
  - 1s:   kill n1 losing disk
  - 1.1s: restart n1 with coordination=raft
  - 2s:   migrate slots 0..3 from n1 to n2
  - 4s:   restart n2 n3 with coordination=raft

finally:
  - all slots served
  - moves of slots are done

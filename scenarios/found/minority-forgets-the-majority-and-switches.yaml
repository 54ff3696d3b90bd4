# Two of five voters have just been cut off. Operators let them forget the other three, some at each
# node, and restart them with Raft.
#
# Source: a directed search.
#
# Shows: the two found a log although no majority has agreed to the removals, and n1 serves beside its
# successor.
#
# Must hold: at most one node serves writes of a slot.

scenario: minority forgets the majority and switches
version: 1
source: a directed search
shows: the two found a log although no majority has agreed to the removals, and n1 serves beside its successor
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1..n5}
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 2s:     partition n1 n2 | n3 n4 n5
  - 2s:     hold n1 <-> n2 for 100ms
  - 2010ms: forget n3 on n1
  - 2020ms: forget n4 on n1
  - 2030ms: forget n5 on n2
  - 3s:     restart n1 n2 with coordination=raft
always:
  - at most one node serves writes of a slot

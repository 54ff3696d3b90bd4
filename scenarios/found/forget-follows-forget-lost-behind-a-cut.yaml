# A Raft voter is cut off, and the other two die one after the other and are replaced as voters. An
# operator gives them up at the first, and then forgets the silent rest.
#
# Source: a directed search.
#
# Shows: the node has given up its log, accepts FORGET without the warning of FORGET-LOST, and
# founds a second log.
#
# Must hold: only FORGET-LOST removes a member while the log of that member may go on.

scenario: forget follows forget lost behind a cut
version: 1
source: a directed search
shows: the node has given up its log, accepts FORGET without the warning of FORGET-LOST, and founds a second log
holds: only FORGET-LOST removes a member while the log of that member may go on
seed: 1
run: 16s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3 n4 n5 n6}
  settings: {node-timeout: 500ms, coordination: raft, max-voters: 3}
timeline:
  - 0s: isolate n1
  - 4s: kill n2
  - 8s: kill n3
  - 12s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
  - 13s: forget n4..n6 on n1
always:
  - at most one node serves writes of a slot

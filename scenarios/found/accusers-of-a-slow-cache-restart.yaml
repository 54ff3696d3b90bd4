# The nodes that have found a cache slow restart before they withdraw their reports.
#
# Source: a review of the code.
#
# Shows: the cache never asks for its slots again.
#
# Must hold: the reports expire, and the slots return.

scenario: accusers of a slow cache restart
version: 1
source: a review of the code
shows: the cache never asks for its slots again
holds: the reports expire, and the slots return
run: 25s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft}
timeline:
  - 1s: latency n1 -> any 30ms for 6s
  - 7.6s: restart n2
  - 8s: restart n3
  - 8.4s: restart n4
  - 8.8s: restart n5
  - 24s: expect n1 answers GET {06S}k -> nil
always:
  - at most one node serves writes of a slot

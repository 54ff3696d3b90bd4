# With `failover: no`, a cache that was slow wants its slots back while their heir is cut off.
#
# Source: a review of the code.
#
# Shows: it takes them unasked, while the heir still has a lease.
#
# Must hold: one node serves a slot.

scenario: cache takes slots from a cut off heir
version: 1
source: a review of the code
shows: it takes them unasked, while the heir still has a lease
holds: one node serves a slot
seed: 1325
run: 10s
cluster:
  nodes: n1 n2 n3 n4
  settings:
    node-timeout: 700ms
    appendfsync: always
    replication: cache
    slow-window: 400ms
    slow-return: 500ms
    coordination: epoch-vote
    voters: primaries
    failover: no
timeline:
  - 0s:    latency n3 -> any 30ms for 2s
  - 2s:    pause n1 for 1.42s
  - 2.42s: isolate n4 for 1.28s
  - 3.5s:  isolate n2
always:
  - at most one node serves writes of a slot

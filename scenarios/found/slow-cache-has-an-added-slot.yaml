# A cache takes a slot from an lww shard that is cut off, and then gets slow.
#
# Source: a directed trial.
#
# Shows: it hands the unconfirmed slot to a node that serves it at once.
#
# Must hold: at most one node serves writes of a slot.

scenario: slow cache has an added slot
version: 1
source: a directed trial
shows: it hands the unconfirmed slot to a node that serves it at once
holds: at most one node serves writes of a slot
seed: 1..50
run: 9s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, replication: cache, slow-window: 1s, slow-return: 2s, n2: {replication: lww}}
timeline:
  - 2s: isolate n2
  - 4s: admin n5 CLUSTER SETSLOT 3300 NODE n5
  - 5s: latency n5 -> any 30ms
  - 8s: expect n2 answers SET b old -> OK
  - 8s: expect n1 answers SET b new -> MOVED
always:
  - at most one node serves writes of a slot

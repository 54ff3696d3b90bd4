# A wiped node with slots in its configuration hears only from a new, empty node.
#
# Source: the hunt, shrunk.
#
# Shows: its successor is behind a cut, and no seed answers. The empty node knows nothing of the
# cluster.
#
# Must hold: the wiped node does not serve.

scenario: wiped node meets a spare
version: 1
source: the hunt, shrunk
shows: a wiped node meets only a spare
holds: it waits for a seed
seed: 1..4
run: 20s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    require-full-coverage: yes
    process-grace: 3s
    lww-conflicts-max: 8
  spares: n3

network:
  default: latency normal 5ms 1ms

workload:
  - kv: clients 1 rate 10/s keys unique

timeline:
  - 1s:     kill n1 losing data restart after 0s
  - 3.453s: rebind n2 to a new address
  - 5s:     partition n1 n3 | n2 for 9s
  - 5s:     join n3
  - 6.155s: kill n1 losing disk restart after 0s

always:
  - at most one node serves writes of a slot

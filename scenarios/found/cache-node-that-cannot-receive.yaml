# A node of a cache can send, but receives nothing.
#
# Source: a trial on real nodes.
#
# Shows: each of its probes postponed the moment at which the others take its slots.
#
# Must hold: the others serve its slots, and it has stopped before.

scenario: cache node that cannot receive
version: 1
source: a trial on real nodes
shows: a cache node is deaf
holds: its slots go to the others
seed: 1
run: 12s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, replication: cache}

workload:
  - near: clients 1 pinned to n1 rate 30/s keys uniform 50 mix set 1 timeout 300ms until 2.5s
  - kv:   clients 2 attached to n2 n3 rate 30/s keys uniform 50 mix set 1 get 1 timeout 300ms

timeline:
  - 1s: cut any -> n1 for 7s as deaf

always:
  - at most one node serves writes of a slot

eventually:
  - within 4s of deaf: all requests succeed for 2s

# An empty node behind a cut takes the slot of another shard for free.
#
# Source: orrery hunt.
#
# Shows: the node had heard from none of its seeds, and accepted ADDSLOTS. Its claim won after the
# cut, and the owner hid its keys.
#
# Must hold: the node refuses ADDSLOTS and SETSLOT NODE, and the owner keeps its slots.

scenario: addslots at an empty node
version: 1
source: orrery hunt
shows: hidden keys after ADDSLOTS
holds: the owner keeps its slots
seed: 1..5
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms}

workload:
  - kv: clients 1 rate 50/s keys uniform 20 only slots 16000..16001 until 1s

timeline:
  - 1s:   isolate n1 for 2s
  - 1s:   kill n1 losing disk restart after 0s
  - 2s:   admin n1 CLUSTER ADDSLOTS 16000
  - 2s:   admin n1 CLUSTER SETSLOT 16001 NODE n1

finally:
  - no key is outside its shard
  - refused commands with TRYAGAIN = 2

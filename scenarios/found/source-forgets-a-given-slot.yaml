# All nodes lose their power just after a slot has changed its owner.
#
# Source: the hunt, shrunk.
#
# Shows: the source had forgotten that it gave the slot away, and so had the voters. Both shards
# served it.
#
# Must hold: the source serves the slot only after the target has answered, and the target answers
# with its claim.

scenario: source forgets a given slot
version: 1
source: the hunt, shrunk
shows: two shards serve a slot after a power cut
holds: one node serves it
seed: 1..20
run: 15s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 2s, appendfsync: everysec}

network:
  default: latency normal 1ms 300us

timeline:
  - 4s:     migrate slots 2..3 from n1 to n2
  - 4035ms: admin n2 CLUSTER SETSLOT 4 IMPORTING n1
  - 4040ms: cut n2 <-> any  for 300ms
  - 4040ms: power off any  restart after 0s
  - 4300ms: drop any -> n1 control 100%  for 3s  as healed

always:
  - at most one node serves writes of a slot

eventually:
  - within 7s of healed +3s: all slots served

# A target takes empty slots with `SETSLOT NODE` alone, and then all nodes lose their power.
#
# Source: a variant of source-forgets-a-given-slot.yaml.
#
# Shows: the source had no open slot, and its disk did not say that it had given the slots away. Both
# shards served them.
#
# Must hold: such a source answers the target only when its disk has the change.

scenario: source forgets an empty slot
version: 1
source: a variant of a run of the hunt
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
  - 4s: admin n2 CLUSTER SETSLOT 2 NODE n2
  - 4015ms: admin n2 CLUSTER SETSLOT 3 NODE n2
  - 4035ms: admin n2 CLUSTER SETSLOT 4 IMPORTING n1
  - 4040ms: cut n2 <-> any  for 300ms
  - 4040ms: power off any  restart after 0s
  - 4300ms: drop any -> n1 control 100%  for 3s  as healed


always:
  - at most one node serves writes of a slot


eventually:
  - within 7s of healed +3s: all slots served

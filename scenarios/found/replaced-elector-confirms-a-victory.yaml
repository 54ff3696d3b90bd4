# Two shards fail over at once. The replaced primary of one confirms the victory in the other, of
# which its successor never hears.
#
# Source: a directed search.
#
# Shows: each side of the partition had two of the three votes.
#
# Must hold: at most one node serves writes of a slot.

scenario: replaced elector confirms a victory
version: 1
source: a directed search
shows: each side of the partition had two of the three votes
holds: at most one node serves writes of a slot
seed: 3686
run: 10279ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3 n5}
  settings: {coordination: epoch-vote, node-timeout: 500ms}
network:
  default: latency exp 1ms
timeline:
  - 2500ms: isolate n1 for 531ms
  - 2500ms: cut n1 <-> n2 n4 for 4s
  - 2808ms: cut n5 <-> n2 n4 for 4s
  - 2987ms: hold n3 <-> n2 n4 for 458ms
  - 3006ms: failover n5
  - 3279ms: partition n1 n5 | n2 n3 n4 for 2500ms
settle:
  at: 5779ms
always:
  - at most one node serves writes of a slot
finally:
  - all slots served

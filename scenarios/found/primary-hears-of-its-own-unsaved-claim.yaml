# A primary with a slow disk adds the slot of a cut-off owner, and a third node hears of it. The primary
# restarts beside the owner, and gives it a new lease. Then it meets the third node again.
#
# Source: the hunt, shrunk.
#
# Shows: the primary learned of its own claim, and served the slot at once, beside the owner.
#
# Must hold: a restarted primary holds a slot that no move explains, as it holds an added one.

scenario: primary hears of its own unsaved claim
version: 1
source: the hunt, shrunk
shows: a restarted primary that learned of its own claim, and served the slot beside its owner
holds: a restarted primary holds a slot that no move explains
seed: 1..20
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 1s: partition n1 | n2 n3 for 4s
  - 1s: disk slow n2 sync 30s for 4s
  - 3s: admin n2 CLUSTER DELSLOTS 0
  - 3s: admin n2 CLUSTER ADDSLOTS 0
  - 5s: power off n2 restart after 0s
  - 5s: partition n1 n2 | n3 for 500ms
  - 5.5s: partition n1 | n2 n3 for 2s

always:
  - at most one node serves writes of a slot

eventually:
  - at 9.5s: all slots served

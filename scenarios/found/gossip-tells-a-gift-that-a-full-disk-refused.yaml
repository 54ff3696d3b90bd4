# A primary with a full disk is asked for an empty slot. It restarts behind a cut, and the only other
# voter that learns of the new owner restarts later, also with a full disk.
#
# Source: the hunt, shrunk.
#
# Shows: the taker had heard of the gift by gossip. The two others forgot it, and the old owner served
# the slot again.
#
# Must hold: an owner tells of a gift only when it has stored the gift or the open slot.

scenario: gossip tells a gift that a full disk refused
version: 1
source: the hunt, shrunk
shows: a taker that heard of a gift which all other nodes then forgot
holds: an owner tells of a gift only when it has stored the gift or the open slot
seed: 1..20
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms, appendfsync: everysec}

timeline:
  - 0s: partition n1 | n3 for 1s
  - 840ms: admin n3 CLUSTER SETSLOT 4 NODE n3
  - 970ms: power off n2 restart after 0s
  - 970ms: disk full n1 for 130ms
  - 1.1s: power off n1 restart after 0s
  - 1.1s: partition n1 | n2 n3 for 1.6s
  - 1.1s: disk full n2 for 1.6s
  - 2.7s: power off n2 restart after 0s

always:
  - at most one node serves writes of a slot

eventually:
  - at 9s: all slots served

# A node of a cache gives a slot away while its disk is full and another voter is cut off. It
# restarts, and that voter returns.
#
# Source: a random search.
#
# Shows: the giver had confirmed the move without storing it, and served the slot again.
#
# Must hold: a cache that cannot store the loss of a slot leaves the confirmation to the other
# voters.

scenario: cache forgets its gift
version: 1
source: a random search
shows: the giver had confirmed the move without storing it, and served the slot again
holds: a cache that cannot store the loss of a slot leaves the confirmation to the other voters
seed: 1..20
run: 7s

cluster:
  nodes: n1..n3 n5
  spares: n5
  settings: {node-timeout: 300ms, process-grace: 100ms, replication: cache}

timeline:
  - 0s: disk full n2 for 2s
  - 0s: drop any -> n2 update 100% for 3s
  - 0s: isolate n1 for 2s
  - 1s: join n5
  - 1.2s: admin n2 CLUSTER MIGRATESLOTS SLOTSRANGE 8201 8201 NODE n5
  - 2s: kill n2 restart after 1ms

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - at 7s: all slots served

# All members vote. Two forgotten nodes run on, and return after their ban. A restart has made that
# ban longer at one replica, which stands for election meanwhile.
#
# Source: a random search.
#
# Shows: the replica won with three of five votes while the others counted seven voters.
#
# Must hold: a vote counts only if its voter knows the same voters.

scenario: candidate bans returned voters
version: 1
source: a random search
shows: the replica won with three of five votes while the others counted seven voters
holds: a vote counts only if its voter knows the same voters
seed: 2..21
run: 7s

cluster:
  nodes: n1..n5 n8 n9
  shards: {a: n1 n2, b: n3 n4, c: n5}
  spares: n8 n9
  settings: {node-timeout: 300ms, process-grace: 100ms, voters: all, forget: 0s}

timeline:
  - 0s: join n8
  - 1.4s: forget n1 n8 on n4
  - 2s: restart n2 n4 n5 n9
  - 3.3s: partition n3 | n2 n4 n9 for 1.5s

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - at 7s: all slots served

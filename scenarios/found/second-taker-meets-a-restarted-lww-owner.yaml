# A slot is taken twice, while its first owner runs lww and seems alive for a moment.
#
# Source: a review of the code.
#
# Shows: the second taker served beside that owner.
#
# Must hold: the second taker holds the slot.

scenario: second taker meets a restarted lww owner
version: 1
source: a review of the code
shows: the second taker served beside that owner
holds: the second taker holds the slot
seed: 1..2
run: 13s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}
  witnesses: n4 n5
timeline:
  - 0s: restart n2 with replication=lww
  - 2s: cut inbound of n2 from n1 n3 n4 n5
  - 4s: admin n3 CLUSTER SETSLOT 7365 NODE n3
  - 6s: restart n2
  - 6.2s: kill n3
  - 6.8s: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 9.5s: expect n2 answers SET c x
  - 9.5s: expect n1 answers SET c y -> TRYAGAIN
always:
  - at most one node serves writes of a slot

# A primary proposes lww to a replica that is cut off, and the setting is taken back.
#
# Source: a random search.
#
# Shows: The replica may have agreed, and would not hear of a slot that opens now.
#
# Must hold: SETSLOT answers TRYAGAIN until the replica has confirmed the withdrawal. Then only its unknown node
# is an error.

scenario: no slot opens while lww is proposed
version: 1
source: a random search
shows: an operator opens a slot while a proposal of lww stands
holds: the primary refuses until the proposal has ended
seed: 1
run: 7s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 2s, voters: all, coordination: raft}

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1s: admin shard a CONFIG SET active-replica yes
  - 1490ms: cut n1 -> n2 for 1s
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1800ms: admin n1 CONFIG SET active-replica no
  - 2s: expect n1 answers CLUSTER SETSLOT 9000 IMPORTING n3 -> TRYAGAIN
  - 6s: expect n1 answers CLUSTER SETSLOT 9000 IMPORTING nobody -> ERR

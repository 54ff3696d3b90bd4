# A shard takes a slot from an absent owner and gives it up. The first owner adds it again.
#
# Source: orrery hunt --reassign.
#
# Shows: a key that was deleted in between returns.
#
# Must hold: the slot is given up only when the first owner knows of its loss.

scenario: slot returns to its absent owner
version: 1
source: orrery hunt --reassign
shows: a key that was deleted in between returns
holds: the slot is given up only when the first owner knows of its loss
seed: 1..50
run: 13s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n1 for 6s
  - 4s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 6.5s: expect n2 answers DEL b -> 0
  - 7s: expect n2 answers CLUSTER DELSLOTS 3300 -> TRYAGAIN
  - 7.2s: expect n2 answers MULTI, CLUSTER DELSLOTS 3300, CLUSTER ADDSLOTS 1, EXEC -> *TRYAGAIN*
  - 10s: expect n2 answers CLUSTER DELSLOTS 3300 -> OK
  - 11s: expect n1 answers CLUSTER ADDSLOTS 3300 -> OK
  - 12s: expect n1 answers EXISTS b -> 0

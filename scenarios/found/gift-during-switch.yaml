# A primary is told to give a slot away while the cluster switches to raft.
#
# Source: a review of the switch.
#
# Shows: a primary with the setting raft still ran epoch-vote, but gave the slot away without telling
# its replica first. A successor would then not have defended the slot against that late gift.
#
# Must hold: the primary keeps the slot while its replica does not answer.
#
# With `coordination: raft` the result differs: there is no switch. The log orders the gift before
# any failover, so the empty slot moves at once.

scenario: gift during switch
version: 1
source: a review of the switch
shows: a slot is given away unknown to the replica
holds: the primary waits for its replica
seed: 1
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: epoch-vote}

timeline:
  - 0s: restart n4 with coordination=raft
  - 0s: restart n1 with coordination=raft
  - 3s: cut n1 <-> n4
  - 3.1s: admin n1 CLUSTER SETSLOT 5458 NODE n2
  - 5s: expect n2 answers GET kv:51008 -> MOVED

always:
  - at most one node serves writes of a slot

# A cluster switches to raft, and waits for an absent replica. Its primary has no lease and gets
# CLUSTER BUMPEPOCH, which times out. The replica returns, and the primary agrees to found the log.
#
# Source: a search with random faults.
#
# Shows: the primary still wanted the epoch, claimed it with its first lease under raft, and crashed.
#
# Must hold: a primary gives up a reserved epoch when it leaves epoch-vote.

scenario: bump outlasts the switch to raft
version: 1
source: a search with random faults
shows: a primary claimed an epoch of epoch-vote after it had agreed to found a Raft log, and crashed
holds: a primary gives up a reserved epoch when it leaves epoch-vote
seed: 1..20
run: 16s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}

timeline:
  - 0s: isolate n2 for 9s
  - 1s: restart n1 n2 n3 n4 with coordination=raft
  - 3s: drop any -> n1 control 100% for 7s
  - 3.1s: admin n1 CLUSTER BUMPEPOCH

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - within 5s of 10s: all slots served

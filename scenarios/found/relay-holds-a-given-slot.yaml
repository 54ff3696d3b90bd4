# A voter gives a slot away while only a relay links it to the leader. The relay's link is slow.
#
# Source: a directed trial.
#
# Shows: the voter takes its entry for unsent, and serves the slot again when the log commits it.
#
# Must hold: at most one node serves writes of a slot.

scenario: relay holds a given slot
version: 1
source: a directed trial
shows: the voter takes its entry for unsent, and serves the slot again when the log commits it
holds: at most one node serves writes of a slot
seed: 1..50
run: 11s
cluster:
  nodes: n1..n4
  settings: {coordination: raft, node-timeout: 500ms}
timeline:
  - 2s: admin n2 CLUSTER SETSLOT 5000 MIGRATING n1
  - 3s: cut n2 <-> voters except n2  for 6s
  - 3999ms: hold any except voters -> voters  for 6s
  - 4s: admin n2 CLUSTER SETSLOT 5000 NODE n1
always:
  - at most one node serves writes of a slot

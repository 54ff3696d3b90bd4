# All members vote. Two are cut off, and the disk of a third hangs, while two nodes join. That third
# one finds a peer silent for a moment, and probes it without optional fields.
#
# Source: a random search.
#
# Shows: the probe did not say that the new voters were not stored, so the peer settled the change.
#
# Must hold: only a complete probe confirms new voters.

scenario: short probe confirms unsaved voters
version: 1
source: a random search
shows: the probe did not say that the new voters were not stored, so the peer settled the change
holds: only a complete probe confirms new voters
seed: 1..20
run: 5s

cluster:
  nodes: n1..n5 n8 n9
  spares: n8 n9
  settings: {node-timeout: 300ms, replication: cache, process-grace: 100ms, voters: all}

timeline:
  - 0s: disk slow n1 sync 30s for 3.24s
  - 0s: partition n1..n3 n8 n9 | n4 n5 for 3.63s
  - 0s: join n9
  - 150ms: join n8
  - 2s: hold any -> n3 for 200ms
  - 3.23s: partition n1 n4 n5 | n2 n3 n8 n9
  - 3.23s: power off n1 restart after 20ms

always:
  - at most one node serves writes of a slot

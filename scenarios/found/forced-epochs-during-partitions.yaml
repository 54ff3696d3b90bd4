# Operators force new epochs at several primaries while the network is partitioned.
#
# Source: a search directed at BUMPEPOCH FORCE.
#
# Shows: A primary with a forced epoch does not vote until it knows that it has no successor. Two such
# primaries must not wait for each other.
#
# Must hold: No slot has two owners, and all are served after the faults.

scenario: forced epochs during partitions
version: 1
source: a search directed at BUMPEPOCH FORCE
shows: forced epochs at several primaries that are cut off
holds: one owner, and no lasting wait
seed: 1..5
run: 40s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, process-evidence: no}

chaos:
  during: 0s..30s
  every: exp 400ms
  pick:
    - 3 x isolate random 1 for exp 1s
    - 4 x partition random halves for exp 1s
    - 4 x bump-epoch random 1
    - 1 x kill random 1 restart after exp 500ms

settle: {at: 30s}

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - within 9s of settle: all slots served

# CLUSTER FORGET counts the replacement of a lost voter.
#
# Source: orrery hunt.
#
# Shows: one of two voters returned under a new id. FORGET of its old id answered OK, although the
# change could never settle. The id was no longer listed, and nobody served.
#
# Must hold: FORGET refuses, and FORGET-LOST ends the wait.
#
# With `coordination: raft` the result differs: of two nodes only the primary votes, so FORGET of
# the replica succeeds.

scenario: forget counts replacements
version: 1
source: orrery hunt
shows: a FORGET that can never settle
holds: the operator is sent to FORGET-LOST
seed: 1..5
run: 10s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, voters: all}

timeline:
  - 1s: kill n2 losing id restart after 100ms
  - 4s: forget old ids on n1 as plain
  - 5s: forget old ids on n1 accepting loss

settle:
  at: 5s

eventually:
  - within 4s of settle: all slots served

finally:
  - refused commands of plain = 1

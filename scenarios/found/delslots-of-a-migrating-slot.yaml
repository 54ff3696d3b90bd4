# An operator gives up a slot of which one key has moved.
#
# Source: a trial on real nodes.
#
# Shows: the next owner got only one part of the keys.
#
# Must hold: the command is refused.

scenario: delslots of a migrating slot
version: 1
source: a trial on real nodes
shows: DELSLOTS meets a move key by key
holds: it is refused
seed: 1
run: 2s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 500ms: expect n1 answers SET k596 moves, SET {k596}b stays
  - 600ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 700ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1s:    expect n1 answers MIGRATE 10.0.0.2 7000 k596 0 1000 -> OK
  - 1.5s:  expect n1 answers CLUSTER DELSLOTS 0 -> ERR, GET {k596}b -> stays

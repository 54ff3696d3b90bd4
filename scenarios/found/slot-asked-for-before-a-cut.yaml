# An operator asks for a slot that has keys, and its owner is cut off at that moment.
#
# Source: the hunt, shrunk.
#
# Shows: the owner would have refused. When it was declared failed, the new owner took the slot, and
# all its keys were lost.
#
# Must hold: the slot stays with its owner. Only a command that comes after the failure takes it.

scenario: slot asked for before a cut
version: 1
source: the hunt, shrunk
shows: a short cut turns a refusal into a takeover
holds: the slot and its keys stay
seed: 1..200
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms}

# The keys a and d are in slots 15495 and 11298, of n3.
timeline:
  - 0.5s: expect n3 answers SET a 1, SET d 1
  - 1s:   partition n1 n2 | n3 for 5s
  - 1s:   admin n2 CLUSTER SETSLOT 15495 NODE n2
  - 3s:   admin n2 CLUSTER SETSLOT 11298 NODE n2
  - 9s:   expect n3 answers GET a -> 1
  - 9s:   expect n2 answers GET d -> nil

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

# A primary gives up a slot with keys. Another shard takes it, deletes the key, and gives it back.
#
# Source: a trial on real nodes.
#
# Shows: the first primary kept its keys, since it did not own the slot when the other shard took
# it.
#
# Must hold: it drops and lists them then, so the old value stays away.

scenario: keys after delslots
version: 1
source: a trial on real nodes
shows: a slot returns after DELSLOTS
holds: its old keys stay away
seed: 1
run: 4s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 500ms: expect n1 answers SET k596 old
  - 1s:    admin n1 CLUSTER DELSLOTS 0
  - 1.5s:  admin n2 CLUSTER ADDSLOTS 0
  - 2s:    expect n2 answers SET k596 new, DEL k596 -> 1
  - 2.5s:  admin n2 CLUSTER SETSLOT 0 NODE n1
  - 3.5s:  expect n1 answers GET k596 -> nil, CLUSTER LEDGER -> k596*

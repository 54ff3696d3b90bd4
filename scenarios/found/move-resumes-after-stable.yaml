# An operator closes a slot while the target has a key. A client writes that key at the source, and
# the move is resumed.
#
# Source: a review of the code.
#
# Shows: the target's older value had the higher version, and replaced the new one.
#
# Must hold: the key that clients have used counts.

scenario: move resumes after stable
version: 1
source: a review of the code
shows: a key is written at the source after SETSLOT STABLE
holds: the resumed move keeps that write
seed: 1
run: 4s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 100ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 200ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 300ms: expect n2 answers SET c 1, SET c 2, SET c 3, ASKING, SET {06S}a first
  - 400ms: admin n1 CLUSTER SETSLOT 0 STABLE
  - 400ms: admin n2 CLUSTER SETSLOT 0 STABLE
  - 1s: expect n1 answers SET {06S}a second
  - 2s: migrate slots 0..0 from n1 to n2
  - 3s: expect n2 answers GET {06S}a -> second

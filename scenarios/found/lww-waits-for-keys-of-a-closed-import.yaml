# A move is closed at its target only, and then both shards are set to lww.
#
# Source: the hunt.
#
# Shows: the target changed to lww, opened the slot again for the source, and could not return its
# keys.
#
# Must hold: the target waits until the keys are back, and no write is lost.

scenario: lww waits for keys of a closed import
version: 1
source: the hunt
shows: a target with keys of a closed import is set to lww
holds: it changes when the keys have gone back
seed: 1..200
run: 14s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: always}

timeline:
  - 500ms: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 600ms: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 1s:    expect n2 answers ASKING, SET {b}k moved
  - 2s:    admin n2 CLUSTER SETSLOT 3300 STABLE
  - 3s:    admin any CONFIG SET active-replica yes
  - 6s:    expect n2 answers INFO lww -> *lww_active:0*
  - 7s:    admin n1 CLUSTER SETSLOT 3300 STABLE
  - 13s:   expect n1 answers GET {b}k -> moved, INFO lww -> *lww_active:1*
  - 13s:   expect n2 answers INFO lww -> *lww_active:1*

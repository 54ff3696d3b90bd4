# An operator forgets a member of lww that is only cut off, and still takes writes.
#
# Source: the hunt, shrunk.
#
# Shows: no other member ever gets these writes.
#
# Must hold: the member lists them in its loss ledger when it hears that it is forgotten.

scenario: lww member forgotten behind a cut
version: 1
source: the hunt, shrunk
shows: writes to a member that does not know of its removal
holds: each of them is in the ledger
seed: 1..20
run: 14s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 500ms
    replication: lww
    voters: all

workload:
  - log: clients 2 attached to n3 asks nearest member rate 50/s keys unique only slots 6000..9000 mix set 1 until 4s

timeline:
  - 1s: isolate n3 with its clients for 4s
  - 2s: forget n3 on n2

finally:
  - acknowledged writes lost > 100
  - every lost write is in the ledger

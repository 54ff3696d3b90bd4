# An lww member with old keys of a returned slot is elected, and restarts.
#
# Source: a review of the code.
#
# Shows: it forgot to wait for the deletes, and served a deleted key.
#
# Must hold: it still waits.

scenario: elected member restarts with old keys
version: 1
source: a review of the code
shows: it forgot to wait for the deletes, and served a deleted key
holds: it still waits
seed: 1..2
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: power off n1 n4 restart after 8s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 9s: partition n1 | n4
  - 13s: expect n2 answers DEL b
  - 14s: admin n2 CLUSTER DELSLOTS 3300
  - 15s: admin n1 CLUSTER ADDSLOTS 3300
  - 16s: kill n1
  - 20s: expect n4 answers ROLE -> master*, GET b -> TRYAGAIN
  - 23s: kill n4 restart after 0s
  - 26s: expect n4 answers GET b -> TRYAGAIN
always:
  - at most one node serves writes of a slot

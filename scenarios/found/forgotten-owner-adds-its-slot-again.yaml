# A slot is taken, used and given up while its first owner is forgotten.
#
# Source: a review of the code.
#
# Shows: that owner returned, added the slot, and served a deleted key.
#
# Must hold: it drops its old keys.

scenario: forgotten owner adds its slot again
version: 1
source: a review of the code
shows: that owner returned, added the slot, and served a deleted key
holds: it drops its old keys
seed: 1..2
run: 21s
cluster:
  nodes: n1..n3
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers MSET b old {b}d old
  - 2s: kill n1 restart after 8s
  - 5s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 6s: forget n1 on n2
  - 8s: expect n2 answers SET b new, DEL {b}d
  - 9s: admin n2 CLUSTER DELSLOTS 3300
  - 13s: meet n1 via n2
  - 16s: admin n1 CLUSTER ADDSLOTS 3300
  - 20s: expect owner of slot 3300 answers GET {b}d -> nil

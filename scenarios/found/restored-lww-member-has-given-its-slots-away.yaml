# n1 is backed up under lww. It changes to async, gives slots to n2, and is then restored.
#
# Source: a directed search.
#
# Shows: a member of lww needs no lease, so it served the slots of its backup.
#
# Must hold: a restored member serves only when the others have confirmed its map.

scenario: restored lww member has given its slots away
version: 1
source: a directed search
shows: a member of lww needs no lease, so it served the slots of its backup
holds: a restored member serves only when the others have confirmed its map
seed: 1
run: 10s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 500ms
    active-replica: no
    coordination: epoch-vote
    appendfsync: always
    replica-validity: 2s
timeline:
  - 0s:    admin any CONFIG SET active-replica yes
  - 0s:    migrate slots 0..3 from n1 to n2
  - 1.05s: kill n1 taking a backup restart after 0s
  - 2s:    admin any CONFIG SET active-replica no
  - 2.14s: admin any CONFIG SET active-replica yes
  - 2.5s:  kill n1 restoring the backup restart after 0s
always:
  - at most one node serves writes of a slot

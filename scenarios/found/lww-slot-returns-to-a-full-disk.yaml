# The disk of an lww member is full when it deletes exported keys. ADDSLOTS gave it the slot again, and a restart
# brought a deleted key back.
#
# Source: a review of the code.
#
# Shows: ADDSLOTS waits for a log that has failed.
#
# Must hold: the key stays deleted.

scenario: lww slot returns to a full disk
version: 1
source: a review of the code
shows: ADDSLOTS waits for a log that has failed
holds: the key stays deleted
seed: 1
run: 22s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, coordination: raft}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - when move reaches cleaning from n1: disk full n1 for 8s once
  - 4s: expect n2 answers DEL b -> 1
  - 5s: admin n2 CLUSTER DELSLOTS 3300
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 8s: kill n1 restart after 3s
  - 16s: admin n1 CLUSTER ADDSLOTS 3300
  - 21s: expect n1 answers GET b -> nil

# A wiped owner searches for moved keys, and a client deletes one. DELSLOTS then let another shard add the slot, which
# fetched the deleted key.
#
# Source: a review of the code.
#
# Shows: DELSLOTS waits for a search that has noted deletes.
#
# Must hold: the deleted key stays deleted.

scenario: slot is freed during a search
version: 1
source: a review of the code
shows: DELSLOTS waits for a search that has noted deletes
holds: the deleted key stays deleted
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET {k2}b old
  - 2s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 3s: kill n2
  - 4s: kill n1 losing disk restart after 100ms
  - 9s: expect n1 answers SET {k2}b new -> OK, DEL {k2}b -> 1
  - 10s: admin n1 CLUSTER DELSLOTS 449
  - 11s: admin n3 CLUSTER ADDSLOTS 449
  - 15s: start n2
  - 21s: expect owner of slot 449 answers GET {k2}b -> nil

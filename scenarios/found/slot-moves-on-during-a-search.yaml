# A wiped owner searches for moved keys, and a client deletes one. The slot moves on, because the silent shard has no
# slots. The new owner did not know of the delete, and fetched the key.
#
# Source: a review of the code.
#
# Shows: an owner that inherits a search fetches no keys.
#
# Must hold: the deleted key stays deleted.

scenario: slot moves on during a search
version: 1
source: a review of the code
shows: an owner that inherits a search fetches no keys
holds: the deleted key stays deleted
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 1s}
timeline:
  - 0s: join n4
  - 1s: expect n1 answers SET b old, SET {b}2 keep
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 2.2s: expect n1 answers MIGRATE 10.0.0.4 7000 b 0 5000 -> OK, MIGRATE 10.0.0.4 7000 {b}2 0 5000 -> OK
  - 3s: kill n4
  - 4s: kill n1 losing disk restart after 100ms
  - 9s: expect n1 answers SET b new -> OK, DEL b -> 1
  - 10s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - 12s: expect n2 answers GET b -> nil
  - 12.5s: restart n2
  - 13s: start n4
  - 19s: expect n2 answers GET b -> nil

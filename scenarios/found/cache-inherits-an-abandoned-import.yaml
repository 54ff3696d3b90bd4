# The source of a move closes the slot while the target is cut off, and then dies. The target inherits the slot.
#
# Source: a review of the code.
#
# Shows: the target serves a key that was deleted at the source.
#
# Must hold: the target drops the keys of the import.

scenario: cache inherits an abandoned import
version: 1
source: a review of the code
shows: the target serves a key that was deleted at the source
holds: the target drops the keys of the import
run: 25s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, slow-window: 1s, slow-return: 2s, coordination: raft, voters: all}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.1s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n3
  - 1.3s: expect n1 answers MIGRATE 10.0.0.3 7000 b 0 1000 -> OK
  - 2s: isolate n3 for 6s
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 7s: expect n1 answers SET b new, GET b -> new, DEL b
  - 7.9s: kill n1
  - 15s: expect owner of slot 3300 answers GET b -> nil
always:
  - at most one node serves writes of a slot

# A frame with a key is held up on its way to a cache without a lease. The source calls the move off, deletes the key
# and dies. The target gets the frame and then inherits the slot, so it must drop that key.
#
# Source: a review of the code.
#
# Shows: a cache drops late keys of a move that was called off.
#
# Must hold: the deleted key stays deleted.

scenario: late frame reaches the heir of a cache
version: 1
source: a review of the code
shows: a cache drops late keys of a move that was called off
holds: the deleted key stays deleted
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, coordination: epoch-vote, voters: all}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.1s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n3
  - 1.9s: hold n1 -> n3 for 6.5s
  - 2s: admin n1 MIGRATE 10.0.0.3 7000 b 0 1000
  - 2.1s: isolate n3 for 5.9s
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 7s: expect n1 answers SET b new, GET b -> new, DEL b
  - 7.9s: kill n1
  - 15s: expect owner of slot 3300 answers GET b -> nil

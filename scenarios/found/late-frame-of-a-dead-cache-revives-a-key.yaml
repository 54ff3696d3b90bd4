# A cache sends a key into a cut, calls the move off, deletes the key and dies. Its host delivered the frame seconds
# after the target had inherited the slot, and the target served that key.
#
# Source: a review of the code.
#
# Shows: an owner takes no keys from a failed node.
#
# Must hold: the deleted key stays deleted.

scenario: late frame of a dead cache revives a key
version: 1
source: a review of the code
shows: an owner takes no keys from a failed node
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
  - 1.9s: cut n1 <-> n3 for 6.4s
  - 2s: admin n1 MIGRATE 10.0.0.3 7000 b 0 1000
  - 2.1s: isolate n3 for 5.9s
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 7s: expect n1 answers SET b new, GET b -> new, DEL b
  - 7.9s: kill n1
  - 15s: expect owner of slot 3300 answers GET b -> nil

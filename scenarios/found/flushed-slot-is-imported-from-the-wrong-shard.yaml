# The target of a move is cut off, and is told to import the slot from a shard that does not own it. The source
# abandons the move, and is flushed. The target ignored its request to discard the copies, and refused every later
# move of the slot.
#
# Source: a review of the code.
#
# Shows: a target obeys the slot's owner whatever the source of its import.
#
# Must hold: the slot moves, without the flushed key.

scenario: flushed slot is imported from the wrong shard
version: 1
source: a review of the code
shows: a target obeys the slot's owner whatever the source of its import
holds: the slot moves, without the flushed key
run: 20s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n3
  - 2.5s: expect n1 answers MIGRATE 10.0.0.3 7000 b 0 5000 -> OK
  - 3s: isolate n3 for 7s
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 6s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n2
  - 7s: expect n1 answers FLUSHALL -> OK
  - 14s: migrate slots 3300 from n1 to n3
  - 18s: expect n3 answers GET b -> nil

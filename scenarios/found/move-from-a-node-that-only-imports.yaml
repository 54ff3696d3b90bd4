# The tool is told to move a slot from a node that is still importing it.
#
# Source: a directed trial.
#
# Shows: the tool closes that import when it gives up, which hides the moved keys.
#
# Must hold: the other move stays open.

scenario: move from a node that only imports
version: 1
source: a directed trial
shows: the tool closes that import when it gives up, which hides the moved keys
holds: the other move stays open
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
timeline:
  - 1s: expect n1 answers SET b 1
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.4s: admin n1 MIGRATE 10.0.0.2 6379 b 0 1000
  - 3s: expect n2 answers ASKING, GET b -> 1
  - 4s: migrate slots 3300 from n2 to n3
  - 9s: expect n1 answers GET b -> ASK
  - 9s: expect n2 answers ASKING, GET b -> 1
finally:
  - moves of slots are done

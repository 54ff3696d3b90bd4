# A successor frees a slot that its predecessor has taken from a cut-off primary.
#
# Source: a directed trial.
#
# Shows: the cut-off primary learns of the owner that it has missed.
#
# Must hold: a deleted key stays deleted.

scenario: successor frees taken slot
version: 1
source: a directed trial
shows: the cut-off primary learns of the owner that it has missed
holds: a deleted key stays deleted
seed: 1
run: 28s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, voters: all}
  witnesses: n5 n6 n7
timeline:
  - 1s: isolate n4 for 9s
  - 3s: expect n1 answers SET b old
  - 4s: isolate n1 for 14s
  - 7s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 9.5s: expect n2 answers DEL b
  - 9.9s: kill n2
  - 17s: admin n4 CLUSTER DELSLOTS 3300
  - 21s: admin n1 CLUSTER ADDSLOTS 3300
  - 25s: expect owner of slot 3300 answers GET b -> nil
always:
  - at most one node serves writes of a slot

# A dead primary misses that another shard takes its slot, and that the slot is then freed.
#
# Source: a directed trial.
#
# Shows: only the last owner of a free slot keeps its keys.
#
# Must hold: a deleted key stays deleted.

scenario: slot taken then freed unseen
version: 1
source: a directed trial
shows: only the last owner of a free slot keeps its keys
holds: a deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n2 answers SET b old
  - 2s: kill n2 restart after 12s
  - 4s: admin n3 CLUSTER SETSLOT 3300 NODE n3
  - 7s: expect n3 answers SET b new, DEL b -> 1
  - 8s: kill n3 restart after 6s
  - 10s: admin n4 CLUSTER DELSLOTS 3300
  - 17s: admin n2 CLUSTER ADDSLOTS 3300
  - 22s: expect owner of slot 3300 answers GET b -> nil

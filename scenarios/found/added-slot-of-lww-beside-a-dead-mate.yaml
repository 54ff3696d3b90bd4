# With `voters: all`, a primary waits for every voter before it serves an added slot, and beside lww without a limit.
# So it waited for ever for a dead member of its own shard, or a dead witness. A new member that was elected at once
# held back all slots of its shard in this way.
#
# Source: a directed trial.
#
# Shows: a primary of lww serves an added slot when the other shards and a majority of the voters have heard of it.
#
# Must hold: the primary serves the slot while its mate and a witness are off.

scenario: added slot of lww beside a dead mate
version: 1
source: a directed trial
shows: a primary of lww serves an added slot when the other shards and a majority of the voters have heard of it
holds: the primary serves the slot while its mate and a witness are off
seed: 1
run: 15s
cluster:
  nodes: n1..n7
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  witnesses: n7
  settings: {replication: lww, node-timeout: 1s, voters: all}
timeline:
  - 500ms: admin n1 CLUSTER DELSLOTS 3300
  - 1s: power off n2
  - 1s: power off n7
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 10s: expect n1 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot
finally:
  - all slots served

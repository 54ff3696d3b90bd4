# A replica is cut off while its shard frees a slot, and catches up. Much later it restarts and takes over.
#
# Source: a review of the code.
#
# Shows: a replica stores that it has caught up with the slots that it had missed.
#
# Must hold: the keys of the free slot stay.

scenario: replica restarts long after it missed a free slot
version: 1
source: a review of the code
shows: a replica stores that it has caught up with the slots that it had missed
holds: the keys of the free slot stay
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old, WAIT 1 500 -> 1
  - 2s: isolate n2 for 3s
  - 3s: admin n1 CLUSTER DELSLOTS 3300
  - 14.9s: kill n2 restart after 110ms
  - 15s: kill n1 losing data restart after 200ms
  - 19s: admin n2 CLUSTER ADDSLOTS 3300
  - 24s: expect owner of slot 3300 answers GET b -> old

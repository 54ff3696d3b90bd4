# Of 70 shards, only the target of an open slot has a key. It dies together with the source, which loses its disk.
#
# Source: a directed scenario.
#
# Shows: the source heard only empty shards, and did not search for the moved key.
#
# Must hold: the moved key comes back.

scenario: wiped source in a large empty cluster
version: 1
source: a directed scenario
shows: the source heard only empty shards, and did not search for the moved key
holds: the moved key comes back
seed: 1..2
run: 16s

cluster:
  nodes: n1..n70
  shards: 70 x 1 primary
  settings: {node-timeout: 2s, appendfsync: always}

timeline:
  - 5s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 5100ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 5200ms: expect n2 answers ASKING, SET {06S} 1 -> OK
  - 5300ms: kill n1 losing disk restart after 0s
  - 5300ms: kill n2 restart after 4s
  - 15s: expect n1 answers GET {06S} -> 1

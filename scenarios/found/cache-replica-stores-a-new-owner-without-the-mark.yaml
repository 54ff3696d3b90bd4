# The replica of a cache hears that its slots have left, and loses power. CONFIG has the new owner, but STATE has no
# mark. The slots return, the replica takes over, and a deleted key returned.
#
# Source: a review of the code.
#
# Shows: a replica that is away also marks slots that its shard gains.
#
# Must hold: the deleted key stays deleted.

scenario: cache replica stores a new owner without the mark
version: 1
source: a review of the code
shows: a replica that is away also marks slots that its shard gains
holds: the deleted key stays deleted
seed: 10
run: 30s
disk: {default: sync 1ms, n2: sync 200ms unordered 100%}
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: everysec, replication: cache, voters: all}
timeline:
  - 1s: expect n1 answers SET b old
  - 3s: isolate n1 for 8s
  - 3s: isolate n2 for 4s as away
  - 3s: cut n1 <-> n2 for 11s
  - 6.5s: expect owner of slot 3300 answers SET b new, DEL b
  - when away ends +0ms..600ms: power off n2 restart after 10ms once
  - 13.9s: kill n1 losing data restart after 200ms
  - 25s: expect owner of slot 3300 answers GET b -> nil

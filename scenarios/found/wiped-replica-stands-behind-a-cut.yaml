# Both nodes of a shard lose their disks behind a cut, and then the primary fails.
#
# Source: orrery hunt.
#
# Shows: The empty replica n3 knows only its own shard, in which it would have a majority.
#
# Must hold: n3 waits for its seeds, and does not vote in an epoch that it has used before.

scenario: wiped replica stands behind a cut
version: 1
source: orrery hunt
shows: an empty replica that knows only its own shard
holds: it starts no election
seed: 1
run: 10s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: everysec, replication: async, voters: all}

timeline:
  - 0s: pause n2
  - 2s: isolate shard a
  - 3s: kill shard a losing disk restart after 0s
  - 5s: kill n1 losing id restart after 0s

always:
  - at most one vote per voter and epoch

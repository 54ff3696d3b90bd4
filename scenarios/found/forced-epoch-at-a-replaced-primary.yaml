# A primary that was replaced behind a cut takes a new epoch by force.
#
# Source: the hunt, shrunk.
#
# Shows: n3 and n4 each counted the vote of their shard as their own. With one other voter each,
# both had a majority.
#
# Must hold: n3 does not serve before a majority of the other voters has granted it a lease.

scenario: forced epoch at a replaced primary
version: 1
source: the hunt, shrunk
shows: two primaries with the same vote
holds: only one of them serves
seed: 1..10
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    process-evidence: no
    forget: 60s
    min-replicas-to-write: 1

timeline:
  - 0s: isolate n3 for 2s
  - 2s: bump-epoch n3
  - 2s: partition n2 n3 | n1 n4

always:
  - at most one node serves writes of a slot

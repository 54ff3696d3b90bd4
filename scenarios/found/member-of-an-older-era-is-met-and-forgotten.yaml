# A forgotten member returns to a shard that an empty node has begun anew under lww, and is forgotten again.
#
# Source: the hunt, shrunk.
#
# Shows: Its writes have merged meanwhile. The shard then changes to async.
#
# Must hold: The model accepts the keys that only the returned member has written.

scenario: member of an older era is met and forgotten
version: 1
source: the hunt, shrunk
shows: writes of a member that returned from an older time under lww
holds: the model accepts these writes
seed: 8163501
run: 70s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    coordination: raft
    voters: all
    max-voters: 4

workload:
  - sites: clients 6 pinned to n1 n3 n2 n4 rate 10/s keys uniform 4 only slots 8192..8255 shared mix strings 2 renames 1 transactions 2 retries 0 timeout 300ms until 155.2s

timeline:
  - 0s:  forget n4 on n1
  - 0s:  kill n2 losing id restart after 3.2s
  - 0s:  forget old ids on any
  - 40s: meet n4 via n1 n3 n2
  - 60s: forget n4 on n1 n3 n2
  - 65s: restart n1 n3 n2 with replication=async active-replica=no

always:
  - the data model explains every answer and the final data

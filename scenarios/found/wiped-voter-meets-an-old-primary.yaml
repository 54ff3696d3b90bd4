# A voter loses its disk, and then hears first from a primary that has been replaced.
#
# Source: the hunt, shrunk.
#
# Shows: the successor is cut off, and still has the lease that this voter granted before the loss.
#
# Must hold: a voter that has not heard from the successor grants nothing until that lease has ended.

scenario: wiped voter meets an old primary
version: 1
source: the hunt, shrunk
shows: a wiped voter has forgotten its grant
holds: one node serves at a time
seed: 1066643
run: 9s

cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    voters: all
    reads-when-down: yes
    process-evidence: no
    slow-window: 2s
    backlog-size: 16KiB
    lww-absent-max: 1s

timeline:
  - 0s:   isolate n1 for 5s
  - 5.2s: isolate n2 for 2.7s
  - 7.2s: kill n1 losing disk restart after 900ms
  - 7.5s: isolate n3 with its clients for 2.1s

always:
  - at most one node serves writes of a slot

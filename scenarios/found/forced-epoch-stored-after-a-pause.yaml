# A primary pauses while it stores a forced epoch, and its replica wins the same epoch.
#
# Source: the hunt, shrunk.
#
# Shows: the forced claim appears long after the command.
#
# Must hold: the judge does not count a forced epoch as a second victory.

scenario: forced epoch stored after a pause
version: 1
source: the hunt, shrunk
shows: a forced epoch that is stored late
holds: no epoch has two elected winners
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    process-grace: 3s
    backlog-size: 2KiB
    lww-compare-every: 0s
    voters: all

timeline:
  - 1.055s: bump-epoch n2
  - 1.055s: kill n3 restart after 945ms
  - 1.056s: pause shard b for 1.544s

always:
  - at most one winner per epoch

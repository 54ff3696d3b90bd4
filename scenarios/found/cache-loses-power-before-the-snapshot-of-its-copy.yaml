# The replica of a cache has missed that its slots were elsewhere. It gets a full copy, and loses power before the
# snapshot is stored. Its old files had lost the mark of these slots, so a deleted key returned.
#
# Source: a review of the code.
#
# Shows: the mark outlasts a log without its snapshot.
#
# Must hold: the deleted key stays deleted.

scenario: cache loses power before the snapshot of its copy
version: 1
source: a review of the code
shows: the mark outlasts a log without its snapshot
holds: the deleted key stays deleted
seed: 3
run: 30s
disk: {default: sync 1ms, n2: sync 50ms}
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: everysec, replication: cache}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n1 n2 for 4s
  - 2s: isolate n2 for 7s
  - 2s: cut n1 <-> n2 for 10s
  - 5.5s: expect owner of slot 3300 answers SET b new, DEL b
  - 10s: expect n1 answers SET {b}x 1, BGSAVE
  - 11s: kill n1 restart after 10ms
  - when full sync begins to n2 +0ms..250ms: power off n2 restart after 10ms once
  - when n2 restarts: kill n1 losing data restart after 200ms once
  - 25s: expect owner of slot 3300 answers GET b -> nil

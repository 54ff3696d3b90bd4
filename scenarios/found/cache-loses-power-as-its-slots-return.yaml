# A cache drops the keys of slots that others have inherited, gets the slots back, and loses power. Its disk had the
# slots but not the deletes, so a deleted key returned.
#
# Source: a review of the code.
#
# Shows: slots that come empty are marked until the log is synced.
#
# Must hold: the deleted key stays deleted.

scenario: cache loses power as its slots return
version: 1
source: a review of the code
shows: slots that come empty are marked until the log is synced
holds: the deleted key stays deleted
seed: 1
run: 20s
disk: {default: sync 50ms, n1: sync 300ms unordered 100%}
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: everysec, replication: cache, slow-threshold: 0}
timeline:
  - 1s: expect n1 answers SET b old
  - 3s: isolate n1 for 5s as cut
  - 7s: expect owner of slot 3300 answers SET b new, DEL b
  - when cut ends +300ms..500ms: power off n1 restart after 10ms once
  - 18s: expect owner of slot 3300 answers GET b -> nil

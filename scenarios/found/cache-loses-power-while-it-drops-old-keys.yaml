# The slots of a cache go to other shards and come back while its replica is cut off. The replica takes over, drops
# its old keys, and loses power. Its disk had cleared the mark of these slots before it had the deletes, so a deleted
# key returned.
#
# Source: a review of the code.
#
# Shows: the mark of slots that were elsewhere outlasts the sync of the log.
#
# Must hold: the deleted key stays deleted.

scenario: cache loses power while it drops old keys
version: 1
source: a review of the code
shows: the mark of slots that were elsewhere outlasts the sync of the log
holds: the deleted key stays deleted
seed: 3
run: 30s
disk: {default: sync exp 20ms unordered 100%}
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
  - 11.9s: kill n1 losing data restart after 200ms
  - when n2 is promoted: power off n2 restart after 10ms once
  - 25s: expect owner of slot 3300 answers GET b -> nil

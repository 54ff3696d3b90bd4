# A cache takes over and drops the keys of slots that were elsewhere, and that sync fails. Its disk kept the mark of
# these slots, so a later restart dropped new keys.
#
# Source: a review of the code.
#
# Shows: the mark leaves the disk when the log works again.
#
# Must hold: the new key stays.

scenario: cache disk fails while it drops old keys
version: 1
source: a review of the code
shows: the mark leaves the disk when the log works again
holds: the new key stays
run: 50s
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
  - when n2 is promoted: disk full n2 for 100ms once
  - 30s: expect owner of slot 3300 answers SET b fresh
  - 35s: kill n1
  - 38s: kill n2 restart after 10ms
  - 45s: expect n2 answers GET b -> fresh

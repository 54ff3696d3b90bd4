# The disks of most voters fill up after they have stored a ban, but before their list of members has it. The ban
# ends, and they restart. They took the replica for a member and elected it, so a moved and deleted key returned.
#
# Source: a review of the code.
#
# Shows: a tombstone stays on disk until the list of members is stored.
#
# Must hold: the deleted key stays away.

scenario: ban ends before the members are stored
version: 1
source: a review of the code
shows: a tombstone stays on disk until the list of members is stored
holds: the deleted key stays away
seed: 1
run: 25s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 2s, forget: 2s, appendfsync: always}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 1s: isolate n2 for 4.3s
  - 1.2s: disk full n4 n5 n6 for 3.1s
  - 1.1s: forget n2 on n1
  - 4.3s: admin n3 CLUSTER SETSLOT 0 IMPORTING n1
  - 4.35s: admin n1 CLUSTER SETSLOT 0 MIGRATING n3
  - 5.1s: admin n1 MIGRATE 10.0.0.3 7000 {06S}d 0 1000
  - 5.15s: expect n3 answers ASKING, DEL {06S}d -> 1
  - 5.2s: power off n1
  - 5.2s: isolate n3 for 6s
  - 5.2s: kill n4 n5 n6 restart after 0s
  - 13s: start n1
  - 16s: migrate slots 0 from primary of shard a to n3
  - 20s: expect n3 answers GET {06S}d -> nil

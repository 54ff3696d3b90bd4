# A primary loses its disk, copies the longer history of the primary that it had replaced, and waits for its replica.
# After a restart it served that history, and the replica dropped all writes of the epoch.
#
# Source: a review of the code.
#
# Shows: a primary waits for its replicas while its data end in an earlier epoch.
#
# Must hold: the writes of the epoch stay.

scenario: wiped primary restarts with the history of its predecessor
version: 1
source: a review of the code
shows: a primary waits for its replicas while its data end in an earlier epoch
holds: the writes of the epoch stay
seed: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: {a: n4 n5 n6, b: n1, c: n2, d: n3}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n4 answers SET {b}D 1, WAIT 2 500 -> 2
  - 2s: isolate n4 for 1s
  - 2.1s: expect n4 answers SETRANGE {b}T 2000 x, SET {b}T xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 2.3s: kill n4 restart after 17.7s
  - 6s: expect n5 answers SET {b}O 1, DEL {b}D, WAIT 1 500 -> 1
  - 20s: kill n6 restart after 12s
  - 20s: kill n1 n2 n3 restart after 3s
  - 20s: kill n5 losing disk restart after 1s
  - 27s: kill n5 restart after 10ms
  - 29s: admin n5 SET {b}new xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 39s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil

# A replica misses a move, and takes over from its wiped primary. It is killed while it stores its victory. It then
# started as primary without a search, and the moved key stayed hidden.
#
# Source: a review of the code.
#
# Shows: a successor stores with its victory that it must search for moved keys.
#
# Must hold: both keys are found.

scenario: successor dies while it stores its victory
version: 1
source: a review of the code
shows: a successor stores with its victory that it must search for moved keys
holds: both keys are found
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: always}
disk:
  default: sync 20ms
timeline:
  - 1s: expect n1 answers SET {b}stays 1, WAIT 1 500 -> 1
  - 2s: kill n2 restart after 6s
  - 4s: admin n3 CLUSTER SETSLOT 3300 IMPORTING n1
  - 4.5s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n3
  - 6s: expect n3 answers ASKING, SET {b}moved 1
  - 7.9s: kill n1 losing data restart after 100ms
  - 8110ms: kill n2 restart after 10ms
  - 19s: expect owner of slot 3300 answers GET {b}stays -> 1, GET {b}moved -> 1

# The target of a move forgets its replica just after it was cut off from most voters. Keys moved without that
# replica, which the majority then elected.
#
# Source: a review of the code.
#
# Shows: a move waits for a forgotten replica until a majority knows of the ban.
#
# Must hold: no moved key is lost.

scenario: move relies on a ban behind a cut
version: 1
source: a review of the code
shows: a move waits for a forgotten replica until a majority knows of the ban
holds: no moved key is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 2s}
workload:
  - kv: clients 1 rate 20/s keys uniform 20 only slots 6000..6003 mix set 1 until 1s
timeline:
  - 1s: partition n1 n3 | n2 for 10s
  - 4s: partition n1 n3 | n4 n5 n6 for 7s
  - 4.1s: forget n2 on n1
  - 4.2s: migrate slots 6000..6003 from n3 to n1
always:
  - the data model explains every answer and the final data

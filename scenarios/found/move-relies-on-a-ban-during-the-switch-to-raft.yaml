# The target of a move has the setting `coordination: raft`, but no log yet. It forgets its replica behind a cut. Keys
# moved without that replica, which the majority then elected.
#
# Source: a review of the code.
#
# Shows: a move waits for a forgotten replica until a majority knows of the ban.
#
# Must hold: no moved key is lost.

scenario: move relies on a ban during the switch to raft
version: 1
source: a review of the code
shows: a move waits for a forgotten replica until a majority knows of the ban
holds: no moved key is lost
seed: 1
run: 25s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 2s}
workload:
  - kv: clients 1 rate 20/s keys uniform 20 only slots 6000..6003 mix set 1 until 1s
timeline:
  - 1.5s: restart n1 with coordination=raft
  - 3s: partition n1 n3 | n2 n4 n5 n6 for 8s
  - 3.05s: forget n2 on n1
  - 3.1s: migrate slots 6000..6003 from n3 to n1
always:
  - the data model explains every answer and the final data
finally:
  - no acknowledged write is lost

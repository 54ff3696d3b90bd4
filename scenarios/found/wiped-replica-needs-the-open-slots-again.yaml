# A replica loses its disk during a move, and returns so soon that its incarnation stays the same.
#
# Source: random scenarios.
#
# Shows: the primary sends it the table of open slots again.
#
# Must hold: after a failover, clients still find the keys that have moved.

scenario: wiped replica needs the open slots again
version: 1
source: random scenarios
shows: the primary sends it the table of open slots again
holds: after a failover, clients still find the keys that have moved
seed: 1..3
run: 8s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  slots: {a: 0..3299, b: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {node-timeout: 500ms, appendfsync: always}
timeline:
  - 0.5s: expect n2 answers SET {b}moved 1
  - 1s: migrate slots 3300..3300 from n2 to n1 for 8ms
  - 2s: expect n1 answers DBSIZE -> 1
  - 2s: kill n3 losing disk restart after 0s
  - 3s: kill n2
  - 7s: expect n3 answers GET {b}moved -> *ASK*
always:
  - the data model explains every answer and the final data

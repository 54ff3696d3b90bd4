# Two nodes join while four of seven voters have full disks. One of the four sends no optional
# fields. Then the four lose power, and start behind a cut.
#
# Source: the hunt, with --owners.
#
# Shows: that node confirms the new voters without having stored them, so the others stop counting
# the previous voters. Each side then has a majority.
#
# Must hold: a node confirms only the voters that are on its disk.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: voter without extensions cannot store new voters
version: 1
source: the hunt
shows: a node confirms new voters that it has not stored
holds: a slot has one owner
seed: 1..10
run: 7s
cluster:
  nodes: n1..n9
  shards: {a: n1..n3, b: n4..n6, c: n7}
  spares: n8 n9
  seeds: n7
  settings:
    node-timeout: 500ms
    appendfsync: always
    voters: all
    n2: {bus-extensions: no}
timeline:
  - 0s: disk full n2 n4 n5 n7 for 4s
  - 2s: join n8
  - 2s: join n9
  - 4s: partition n1 n3 n6 n8 n9 | n2 n4 n5 n7
  - 4s: power off n2 n4 n5 n7 restart after 0s
always:
  - at most one node serves writes of a slot

# An lww member restarts. No writes crossed between it and its mate until the next heartbeat, up to a second later.
#
# Source: a trial on real nodes.
#
# Shows: members send a heartbeat when they hear of a start.
#
# Must hold: the writes cross within 0.2 s.

scenario: writes cross just after an lww restart
version: 1
source: a trial on real nodes
shows: members send a heartbeat when they hear of a start
holds: the writes cross within 0.2 s
seed: 1
run: 8s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: lww, appendfsync: always}
timeline:
  - 3s: kill n1
  - 3.5s: expect n2 answers SET {b}away 1
  - 4.2s: start n1
  - 4.3s: expect n1 answers SET {b}p 1
  - 4.4s: expect n1 answers GET {b}away -> 1
  - 4.4s: expect n2 answers GET {b}p -> 1

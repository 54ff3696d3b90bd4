# The proposer of lww returns with writes that its successor lacks, and dies during the rebuild. The successor then
# has imported items that its version vector does not name. A flush in the background must remove these, too.
#
# Source: a review of the code.
#
# Shows: no flushed key returns after a restart.
#
# Must hold: the shard is empty.

scenario: flush after a broken rebuild from a longer import
version: 1
source: a review of the code
shows: no flushed key returns after a restart
holds: the shard is empty
seed: 1
run: 36s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft, lww-compare-rate: 1KiB, piece-size: 64B}
network:
  default: latency 10ms
timeline:
  - 290ms: expect n1 answers SET {b}u 1
  - 400ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1525ms: cut n1 -> n2 for 2s
  - 1527ms: expect n1 answers SET a0 1, SET a1 1, SET a4 1, SET a5 1, SET a8 1, SET b0 1, SET b1 1, SET b4 1
  - 1528ms: expect n1 answers SET b5 1, SET b8 1, SET b9 1, SET c2 1, SET c3 1, SET c6 1, SET c7 1, SET d2 1
  - 1529ms: expect n1 answers SET d3 1, SET d6 1, SET d7 1, SET e0 1, SET e1 1, SET e4 1, SET e5 1, SET e8 1
  - 1624ms: power off n1 restart after 2s
  - 9000ms: kill n1
  - 31s: expect n2 answers FLUSHALL ASYNC -> OK, DBSIZE -> 0
  - 33s: kill n2 restart after 100ms
  - 35s: expect n2 answers DBSIZE -> 0
